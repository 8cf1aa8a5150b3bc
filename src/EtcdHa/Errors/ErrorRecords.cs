using System.Globalization;
using System.Runtime.ExceptionServices;
using EtcdHa.Core.Engine;

namespace EtcdHa.Errors;

/// <summary>Creates all ErrorRecords of the module.</summary>
internal static class ErrorRecords
{
    /// <summary>
    /// The error ID for an exception that is not one of EtcdHa's own exception types. Such an exception indicates a bug or a problem on the
    /// workstation.
    /// </summary>
    public const string UnexpectedErrorId = EtcdOperationError.Unexpected;

    /// <summary>
    /// The PowerShell error category for each error ID that concerns a file, a folder or a plan. For all other error IDs, the exception
    /// type determines the category.
    /// </summary>
    internal static readonly IReadOnlyDictionary<EtcdError, ErrorCategory> Categories =
        new Dictionary<EtcdError, ErrorCategory>
        {
            [EtcdError.BackupCopyFailed] = ErrorCategory.WriteError,
            [EtcdError.ConfirmationUnavailable] = ErrorCategory.InvalidOperation,
            [EtcdError.PlanBreaksQuorum] = ErrorCategory.InvalidOperation,
            [EtcdError.PlanOutdated] = ErrorCategory.InvalidOperation,
            [EtcdError.SnapshotUnreadable] = ErrorCategory.ReadError,
            [EtcdError.SnapshotFormatUnsupported] = ErrorCategory.InvalidType,
            [EtcdError.SnapshotUnpackFailed] = ErrorCategory.WriteError,
            [EtcdError.RestoreBackupNotFound] = ErrorCategory.ObjectNotFound,
            [EtcdError.RestoreBackupAmbiguous] = ErrorCategory.InvalidArgument,
            [EtcdError.SnapshotUnwritable] = ErrorCategory.WriteError,
            [EtcdError.SnapshotRenameFailed] = ErrorCategory.WriteError,
            [EtcdError.PathNotFileSystem] = ErrorCategory.InvalidData,
            [EtcdError.PathNotFound] = ErrorCategory.ObjectNotFound,
            [EtcdError.RetentionPolicyRequired] = ErrorCategory.InvalidArgument,
            [EtcdError.SnapshotAuthEnabled] = ErrorCategory.PermissionDenied,
            [EtcdError.SnapshotInvalid] = ErrorCategory.InvalidData,
            [EtcdError.SnapshotDecryptionFailed] = ErrorCategory.InvalidData,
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

    /// <summary>
    /// Creates the ErrorRecord for an exception. If the exception signals a cancellation, it is rethrown instead, because a cancellation is
    /// not an error.
    /// </summary>
    /// <param name="target">The member, host or path to use as the record's TargetObject if the exception has no Subject.</param>
    /// <param name="place">The name of the host or file that was processed. The name is prepended to the error message, unless the message
    /// already contains it.</param>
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
            // Create a single ErrorRecord even if the operation failed with several errors. The record has the exception type and error ID
            // of the first error, so that scripts can catch that error. The record's message lists all errors, and any changes that the
            // operation made before it failed.
            (failed.Cause.Error as EtcdHaException)?.Operation = failed.Operation;
            ErrorRecord record = From(failed.Cause.Error, failed.Cause.Member ?? target);
            string message = place is null ? failed.Message : $"{place}: {failed.Message}";
            IEnumerable<string> actions = failed.Operation.Errors.Skip(1).Select(error => error.RecommendedAction)
                .Prepend(record.ErrorDetails.RecommendedAction).Where(action => action.Length > 0).Distinct();
            record.ErrorDetails = Details(message, string.Join('\n', actions));
            return record;
        }

        return exception is EtcdHaException own
            ? Record(own, own.ErrorId, Category(own), own.Subject ?? target, place, own.RecommendedAction)
            : Record(exception, UnexpectedErrorId, ErrorCategory.NotSpecified, target, place, string.Format(
                CultureInfo.InvariantCulture,
                "The cause is a bug in EtcdHa or a problem on this computer (exception type {0}). "
                    + "Run Get-Error to see where the error occurred.",
                exception.GetType().FullName));
    }

    private static ErrorRecord Record(
        Exception exception, string id, ErrorCategory category, object? target, string? place, string recommendedAction)
    {
        bool namesPlace = place is null || exception.Message.Contains(place, StringComparison.OrdinalIgnoreCase);
        return new ErrorRecord(exception, id, category, target)
        {
            ErrorDetails = Details(namesPlace ? exception.Message : $"{place}: {exception.Message}", recommendedAction),
        };
    }

    // PowerShell displays the recommended action of an error only since version 7.5. In version 7.4, it must be part of the message.
    private static ErrorDetails Details(string message, string action)
        => new(typeof(PSObject).Assembly.GetName().Version >= new Version(7, 5) ? message : $"{message}\n{action}".TrimEnd())
        {
            RecommendedAction = action,
        };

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
