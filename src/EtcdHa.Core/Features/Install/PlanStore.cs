using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

internal static class PlanStore
{
    /// <summary>Reads a plan from a file.</summary>
    /// <exception cref="EtcdPlanException"><c>PlanFileInvalid</c>: the file cannot be read or is not a plan.</exception>
    public static EtcdPlan Load(string path)
    {
        try
        {
            return PlanDocument.Read(File.ReadAllText(path), path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EtcdPlanException(e, EtcdError.PlanFileInvalid, path, e.Message);
        }
    }

    /// <summary>Writes a plan file atomically.</summary>
    /// <exception cref="EtcdPlanException"><c>PlanFileAlreadyExists</c>, <c>PlanFileUnwritable</c>.</exception>
    public static void Save(EtcdPlan plan, string path, bool replace)
    {
        string text = PlanDocument.Write(plan);
        try
        {
            if (!replace && File.Exists(path) && File.ReadAllText(path) != text)
            {
                throw new EtcdPlanException(EtcdError.PlanFileAlreadyExists, path);
            }

            WorkstationFile.WriteAtomically(path, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or EtcdStagingException)
        {
            throw new EtcdPlanException(e, EtcdError.PlanFileUnwritable, path, e.Message);
        }
    }
}
