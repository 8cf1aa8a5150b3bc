using System.Collections.ObjectModel;
using System.Globalization;
using System.Management.Automation;
using System.Management.Automation.Host;
using System.Net;
using System.Security;

namespace EtcdHa.Tests.Engine;

/// <summary>A PowerShell host that records lines and prompts, and answers every prompt with its default choice.</summary>
internal sealed class RecordingHost : PSHost
{
    private readonly RecordingUserInterface _ui = new();

    public override CultureInfo CurrentCulture => CultureInfo.InvariantCulture;

    public override CultureInfo CurrentUICulture => CultureInfo.InvariantCulture;

    public override Guid InstanceId { get; } = Guid.NewGuid();

    public override string Name => "EtcdHa.Tests";

    public override PSHostUserInterface UI => _ui;

    public override Version Version { get; } = new(1, 0);

    public IReadOnlyList<string> Questions => _ui.Questions;

    /// <summary>Answers the questions with such a caption with Yes. All others get their default answer.</summary>
    public void Confirm(Func<string, bool> caption) => _ui.Confirms = caption;

    public IReadOnlyList<string> Lines => _ui.Lines;

    public IReadOnlyList<string> Warnings => _ui.Warnings;

    /// <summary>The answers to secret prompts. If the queue is empty, the host acts as non-interactive.</summary>
    public Queue<string> Secrets => _ui.Secrets;

    public IReadOnlyList<string> SecretQuestions => _ui.SecretQuestions;

    /// <summary>Delays the answer to each secret prompt.</summary>
    public void TypeFor(TimeSpan time) => _ui.TypingTime = time;

    public override void EnterNestedPrompt() => throw new NotSupportedException();

    public override void ExitNestedPrompt() => throw new NotSupportedException();

    public override void NotifyBeginApplication()
    {
    }

    public override void NotifyEndApplication()
    {
    }

    public override void SetShouldExit(int exitCode)
    {
    }

    private sealed class RecordingUserInterface : PSHostUserInterface
    {
        public List<string> Questions { get; } = [];

        public List<string> Lines { get; } = [];

        public List<string> Warnings { get; } = [];

        public Queue<string> Secrets { get; } = [];

        public List<string> SecretQuestions { get; } = [];

        public TimeSpan TypingTime { get; set; }

        public Func<string, bool> Confirms { get; set; } = _ => false;

        public override PSHostRawUserInterface? RawUI => null;

        public override int PromptForChoice(string caption, string message, Collection<ChoiceDescription> choices, int defaultChoice)
        {
            Questions.Add($"{caption}: {message}");
            return Confirms(caption) ? 0 : defaultChoice;
        }

        public override Dictionary<string, PSObject> Prompt(string caption, string message, Collection<FieldDescription> descriptions)
        {
            FieldDescription field = descriptions[0];
            if (field.ParameterTypeFullName != typeof(SecureString).FullName || !Secrets.TryDequeue(out string? answer))
            {
                throw new NotSupportedException();
            }

            SecretQuestions.Add(field.Name + ": ");
            Thread.Sleep(TypingTime);
            return new() { [field.Name] = new PSObject(new NetworkCredential("", answer).SecurePassword) };
        }

        public override PSCredential PromptForCredential(string caption, string message, string userName, string targetName) =>
            throw new NotSupportedException();

        public override PSCredential PromptForCredential(
            string caption, string message, string userName, string targetName,
            PSCredentialTypes allowedCredentialTypes, PSCredentialUIOptions options) =>
            throw new NotSupportedException();

        public override string ReadLine() => throw new NotSupportedException();

        public override SecureString ReadLineAsSecureString() => throw new NotSupportedException();

        public override void Write(string value)
        {
        }

        public override void Write(ConsoleColor foregroundColor, ConsoleColor backgroundColor, string value)
        {
        }

        public override void WriteDebugLine(string message)
        {
        }

        public override void WriteErrorLine(string value)
        {
        }

        public override void WriteLine(string value) => Lines.Add(value);

        public override void WriteProgress(long sourceId, ProgressRecord record)
        {
        }

        public override void WriteVerboseLine(string message)
        {
        }

        public override void WriteWarningLine(string message) => Warnings.Add(message);
    }
}
