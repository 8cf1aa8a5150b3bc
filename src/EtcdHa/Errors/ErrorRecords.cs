using System.Globalization;
using System.Runtime.ExceptionServices;
using EtcdHa.Core.Engine;

namespace EtcdHa.Errors;

/// <summary>The one place where ErrorRecords are made.</summary>
internal static class ErrorRecords
{
    /// <summary>The id of an exception that is none of EtcdHa's own: a defect, or a fault of the workstation.</summary>
    public const string UnexpectedErrorId = EtcdOperationError.Unexpected;

    /// <summary>What is wrong with a file, folder or plan: there the exception's class does not tell.</summary>
    internal static readonly IReadOnlyDictionary<EtcdError, ErrorCategory> Categories =
        new Dictionary<EtcdError, ErrorCategory>
        {
            [EtcdError.BackupNotCopied] = ErrorCategory.WriteError,
            [EtcdError.EtcdPlanBreaksQuorum] = ErrorCategory.InvalidOperation,
            [EtcdError.EtcdPlanDrifted] = ErrorCategory.InvalidOperation,
            [EtcdError.EtcdPlanFileExists] = ErrorCategory.ResourceExists,
            [EtcdError.EtcdPlanFileInvalid] = ErrorCategory.InvalidData,
            [EtcdError.EtcdPlanFileUnwritable] = ErrorCategory.WriteError,
            [EtcdError.EtcdSnapshotUnreadable] = ErrorCategory.ReadError,
            [EtcdError.EtcdSnapshotUnwritable] = ErrorCategory.WriteError,
            [EtcdError.PathNotFileSystem] = ErrorCategory.InvalidData,
            [EtcdError.PathNotFound] = ErrorCategory.ObjectNotFound,
            [EtcdError.RetentionMissing] = ErrorCategory.InvalidArgument,
            [EtcdError.SnapshotAuthEnabled] = ErrorCategory.PermissionDenied,
            [EtcdError.SnapshotInvalid] = ErrorCategory.InvalidData,
            [EtcdError.SnapshotNotDecrypted] = ErrorCategory.InvalidData,
            [EtcdError.StagingAccessDenied] = ErrorCategory.PermissionDenied,
            [EtcdError.StagingAccessFailed] = ErrorCategory.InvalidData,
            [EtcdError.StagingCaKeyMissing] = ErrorCategory.ObjectNotFound,
            [EtcdError.StagingClusterIdDiffers] = ErrorCategory.InvalidData,
            [EtcdError.StagingFileAppeared] = ErrorCategory.InvalidData,
            [EtcdError.StagingFileMissing] = ErrorCategory.ObjectNotFound,
            [EtcdError.StagingFolderForeign] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderOfGroup] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderOfHost] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderOfOther] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderOpen] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderShared] = ErrorCategory.InvalidData,
            [EtcdError.StagingFolderUsed] = ErrorCategory.ResourceExists,
            [EtcdError.StagingMemberNameInvalid] = ErrorCategory.InvalidData,
            [EtcdError.StagingPathIsFile] = ErrorCategory.InvalidData,
            [EtcdError.StagingPathIsFolder] = ErrorCategory.InvalidData,
            [EtcdError.StagingPathIsLink] = ErrorCategory.InvalidData,
            [EtcdError.StagingTokenDiffers] = ErrorCategory.InvalidData,
            [EtcdError.StagingTokenMissing] = ErrorCategory.ObjectNotFound,
            [EtcdError.StagingTopologyMissing] = ErrorCategory.ObjectNotFound,
            [EtcdError.TopologyFileExists] = ErrorCategory.ResourceExists,
            [EtcdError.TopologyFileUnwritable] = ErrorCategory.WriteError,
        };

    /// <summary>The record of an exception. A cancellation is not an error: it is thrown on.</summary>
    /// <param name="target">The member, host or path worked on; the exception's own subject goes before it.</param>
    /// <param name="place">The host or file worked on: the shown message names it when the exception's own does not.</param>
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
            // A script catches the cause by its type and id. The operator reads about the whole run.
            (failed.Cause.Error as EtcdHaException)?.Operation = failed.Operation;
            ErrorRecord record = From(failed.Cause.Error, failed.Cause.Member ?? target);
            string message = place is null ? failed.Message : $"{place}: {failed.Message}";
            record.ErrorDetails = new(message) { RecommendedAction = record.ErrorDetails.RecommendedAction };
            return record;
        }

        return exception is EtcdHaException own
            ? Record(own, own.ErrorId, Category(own), own.Subject ?? target, place, own.RecommendedAction)
            : Record(exception, UnexpectedErrorId, ErrorCategory.NotSpecified, target, place, string.Format(
                CultureInfo.InvariantCulture,
                "This is a defect of EtcdHa or a fault of this machine ({0}). Get-Error shows where it came from.",
                exception.GetType().FullName));
    }

    private static ErrorRecord Record(
        Exception exception, string id, ErrorCategory category, object? target, string? place, string recommendedAction)
    {
        bool namesPlace = place is null || exception.Message.Contains(place, StringComparison.OrdinalIgnoreCase);
        return new ErrorRecord(exception, id, category, target)
        {
            ErrorDetails = new ErrorDetails(namesPlace ? exception.Message : $"{place}: {exception.Message}")
            {
                RecommendedAction = recommendedAction,
            },
        };
    }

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
