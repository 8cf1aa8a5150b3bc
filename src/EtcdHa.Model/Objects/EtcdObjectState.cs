namespace EtcdHa;

/// <summary>The result of Restore-EtcdObject for one object.</summary>
public enum EtcdObjectState
{
    /// <summary>The object was created from the snapshot.</summary>
    Restored,

    /// <summary>The cluster already has the same object. Its present content was kept.</summary>
    AlreadyPresent,

    /// <summary>The object is not restored on purpose, usually because a controller creates it again.</summary>
    LeftOut,

    /// <summary>Another object has this name, or has replaced the owner of this claim, volume or Secret. It was kept.</summary>
    Conflict,

    /// <summary>The object was not created, or Kubernetes has deleted it again.</summary>
    Failed,
}
