using System.Runtime.ExceptionServices;
using EtcdHa.Core.Engine;

namespace EtcdHa.Errors;

/// <summary>
/// Creates all ErrorRecords of the module. The other classes of this folder decide whether an error is terminating, and shorten errors that
/// repeat on several hosts.
/// </summary>
internal static class ErrorRecords
{
    /// <summary>The ID of any exception that is not EtcdHa's own, which indicates a bug or a problem on the workstation.</summary>
    public const string UnexpectedErrorId = EtcdOperationError.Unexpected;

    /// <summary>The categories of staging and plan errors. For other errors, the exception type determines the category.</summary>
    internal static readonly IReadOnlyDictionary<EtcdError, ErrorCategory> Categories =
        new Dictionary<EtcdError, ErrorCategory>
        {
            [EtcdError.BackupCopyFailed] = ErrorCategory.WriteError,
            [EtcdError.ConfirmationUnavailable] = ErrorCategory.InvalidOperation,
            [EtcdError.PlanBreaksQuorum] = ErrorCategory.InvalidOperation,
            [EtcdError.PlanOutdated] = ErrorCategory.InvalidOperation,
            [EtcdError.QuotaBelowDatabaseSize] = ErrorCategory.InvalidOperation,
            [EtcdError.SnapshotUnreadable] = ErrorCategory.ReadError,
            [EtcdError.SnapshotFormatUnsupported] = ErrorCategory.InvalidType,
            [EtcdError.SnapshotUnpackFailed] = ErrorCategory.WriteError,
            [EtcdError.BackupFolderEmpty] = ErrorCategory.ObjectNotFound,
            [EtcdError.RestoreBackupNotFound] = ErrorCategory.ObjectNotFound,
            [EtcdError.RestoreBackupAmbiguous] = ErrorCategory.InvalidArgument,
            [EtcdError.RestoreBackupUnreadable] = ErrorCategory.InvalidData,
            [EtcdError.RestoreTimelineAmbiguous] = ErrorCategory.InvalidArgument,
            [EtcdError.ObjectSourceAmbiguous] = ErrorCategory.InvalidArgument,
            [EtcdError.SnapshotChanged] = ErrorCategory.InvalidData,
            [EtcdError.SnapshotUnwritable] = ErrorCategory.WriteError,
            [EtcdError.SnapshotRenameFailed] = ErrorCategory.WriteError,
            [EtcdError.PathNotFileSystem] = ErrorCategory.InvalidData,
            [EtcdError.BackupOnHost] = ErrorCategory.InvalidArgument,
            [EtcdError.PathNotFound] = ErrorCategory.ObjectNotFound,
            [EtcdError.RetentionPolicyRequired] = ErrorCategory.InvalidArgument,
            [EtcdError.RetentionFolderRequired] = ErrorCategory.InvalidArgument,
            [EtcdError.SnapshotAuthEnabled] = ErrorCategory.PermissionDenied,
            [EtcdError.SnapshotInvalid] = ErrorCategory.InvalidData,
            [EtcdError.ModuleFileBlocked] = ErrorCategory.PermissionDenied,
            [EtcdError.NothingToSalvage] = ErrorCategory.InvalidData,
            [EtcdError.SalvageSourceHasSeveralClusters] = ErrorCategory.InvalidData,
            [EtcdError.SalvageClusterNotFound] = ErrorCategory.ObjectNotFound,
            [EtcdError.ExcludedKeyNotFound] = ErrorCategory.ObjectNotFound,
            [EtcdError.SnapshotDecryptionFailed] = ErrorCategory.InvalidData,
            [EtcdError.StagedEditUnsupported] = ErrorCategory.InvalidData,
            [EtcdError.StagedFileEdited] = ErrorCategory.InvalidData,
            [EtcdError.StagingAccessDenied] = ErrorCategory.PermissionDenied,
            [EtcdError.StagingAccessFailed] = ErrorCategory.InvalidData,
            [EtcdError.StagingCaKeyMissing] = ErrorCategory.ObjectNotFound,
            [EtcdError.StagingClusterIdMismatch] = ErrorCategory.InvalidData,
            [EtcdError.StagingWriteConflict] = ErrorCategory.InvalidData,
            [EtcdError.StagingFileMissing] = ErrorCategory.ObjectNotFound,
            [EtcdError.StagingFolderClusterMismatch] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderGroupWritable] = ErrorCategory.InvalidData,
            [EtcdError.StagingPathIsKubernetesDirectory] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderOwnerMismatch] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderWorldWritable] = ErrorCategory.InvalidData,
            [EtcdError.StagingHasLastCopy] = ErrorCategory.InvalidOperation,
            [EtcdError.StagingFolderShared] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderNotEmpty] = ErrorCategory.ResourceExists,
            [EtcdError.StagingMemberNameInvalid] = ErrorCategory.InvalidData,
            [EtcdError.StagingPathIsFile] = ErrorCategory.InvalidData,
            [EtcdError.StagingPathIsFolder] = ErrorCategory.InvalidData,
            [EtcdError.StagingPathIsLink] = ErrorCategory.InvalidData,
            [EtcdError.StagingTokenMismatch] = ErrorCategory.InvalidData,
            [EtcdError.StagingTokenMissing] = ErrorCategory.ObjectNotFound,
            [EtcdError.StagingTopologyMissing] = ErrorCategory.ObjectNotFound,
            [EtcdError.FileAlreadyExists] = ErrorCategory.ResourceExists,
            [EtcdError.TopologyFileUnwritable] = ErrorCategory.WriteError,
        };

    /// <summary>Creates the ErrorRecord for an exception. A cancellation is not an error, and is rethrown.</summary>
    /// <param name="target">The TargetObject, if the exception has no Subject.</param>
    /// <param name="place">The host or file to put before the message, unless the message already names it.</param>
    public static ErrorRecord From(Exception exception, object? target, string? place = null)
    {
        if (exception is AggregateException { InnerExceptions: [{ } only] })
        {
            exception = only;
        }

        if (exception is OperationCanceledException or PipelineStoppedException)
        {
            ExceptionDispatchInfo.Throw(exception);
        }

        if (exception is ProcedureFailedException failed)
        {
            // One record covers all errors. It has the type and ID of the first, so that scripts can catch that error. Its message lists
            // all errors and the changes that were made.
            (failed.Cause.Error as EtcdHaException)?.Operation = failed.Operation;
            ErrorRecord record = From(failed.Cause.Error, failed.Cause.Member ?? target);
            string message = place is null ? failed.Message : $"{place}: {failed.Message}";
            IEnumerable<Message> actions = SameCause.Group(failed.Failures, failure => failure.Member?.Name, failure => failure.Message)
                .Skip(1).Select(same => same.First().Error).OfType<EtcdHaException>().Select(error => error.Advice)
                .Prepend(ActionOf(failed.Cause.Error)).Where(action => !action.IsEmpty).Distinct();
            record.ErrorDetails = new AdviceDetails(message, Message.Join(actions));
            return record;
        }

        bool namesPlace = place is null || exception.Message.Contains(place, StringComparison.OrdinalIgnoreCase);
        ErrorRecord created = exception is EtcdHaException own
            ? new(own, own.ErrorId, Category(own), own.Subject ?? target)
            : new(exception, UnexpectedErrorId, ErrorCategory.NotSpecified, target);
        string text = exception is EtcdHaException ? exception.Message : TerminalText.Line(exception.Message, TerminalText.MaxSentence);
        created.ErrorDetails = new AdviceDetails(namesPlace ? text : $"{place}: {text}", ActionOf(exception));
        return created;
    }

    private static Message ActionOf(Exception exception) => (exception as EtcdHaException)?.Advice
        ?? $"The cause is a bug in EtcdHa or a problem on this computer (exception type {exception.GetType().FullName}). "
            + "Run Get-Error to see where the error occurred.";

    private static ErrorCategory Category(EtcdHaException exception) => exception switch
    {
        EtcdTopologyException => ErrorCategory.InvalidArgument,
        EtcdCertificateException => ErrorCategory.InvalidData,
        EtcdStagingException or EtcdPlanException => Categories.GetValueOrDefault(exception.Id),
        EtcdSshHostKeyException => ErrorCategory.SecurityError,
        EtcdSshAuthenticationException => ErrorCategory.AuthenticationError,
        EtcdSshConfigException => ErrorCategory.InvalidArgument,
        EtcdSshException => ErrorCategory.ConnectionError,
        EtcdSudoException => ErrorCategory.PermissionDenied,
        EtcdTimeoutException => ErrorCategory.OperationTimeout,
        EtcdLockException => ErrorCategory.ResourceBusy,
        EtcdHostException or EtcdClusterException => ErrorCategory.InvalidResult,
        _ => ErrorCategory.NotSpecified,
    };
}
