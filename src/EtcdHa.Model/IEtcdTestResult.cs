namespace EtcdHa;

/// <summary>A result of a Test- cmdlet.</summary>
public interface IEtcdTestResult
{
    /// <summary>False if the check has failed. A warning does not fail a check.</summary>
    bool Passed { get; }
}
