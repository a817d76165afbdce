// Runs the commands of the conformance suite in cmd/internal/e2e/sdk, which describes them. Unity ignores this folder,
// because its name ends in a tilde.
using System.Collections.Concurrent;
#if NET
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
#endif
using Throng;
using Throng.Conformance;

#if NET
if (args[0] == "check-references") return CheckReferences();
#endif
if (args[0] == "check-released") return Released.Check(args[1]);

// Like Unity, "main-thread" has a synchronization context that one thread runs.
var mainThread = args[0] == "main-thread" ? new MainThread() : null;
var players = new Dictionary<long, Player>();
new Thread(() =>
{
    var input = new StreamReader(Console.OpenStandardInput()); // UTF-8, whatever the locale
    while (input.ReadLine() is { } line)
    {
        if (mainThread == null) _ = Run(line);
        else mainThread.Post(_ => _ = Run(line), null);
    }
    Environment.Exit(0);
}).Start();
mainThread?.Run();
return 0;

async Task Run(string line)
{
    var request = Json.Parse(line);
    var (id, player, command) = ((long)request["id"]!, (long)request["player"]!, (string)request["do"]!);
    if (command == "connect") players[player] = new Player(value => Print(new { player, value }), CheckThread);
    try
    {
        var arguments = ((List<object?>)request["args"]!).Cast<string>().ToArray();
        Print(new { id, value = await players[player].Run(command, arguments) });
    }
    catch (ThrongException e)
    {
        var code = Json.Snake(e.Code).ToUpperInvariant();
        Print(new { id, error = new { code, message = e.Message, reason = e.Reason, unknown = e.OutcomeUnknown } });
    }
    catch (OperationCanceledException e)
    {
        Print(new
        {
            id,
            error = new { code = "CANCELLED", unknown = e is RequestCanceledException { OutcomeUnknown: true } }
        });
    }
    catch (Exception e) { Environment.FailFast(e.ToString()); }
}

static void Print(object line) => Console.WriteLine(Json.Write(line));

void CheckThread()
{
    if (SynchronizationContext.Current != mainThread || mainThread != null && !mainThread.IsCurrentThread)
        Environment.FailFast("an event was raised outside the game's thread or context");
}

#if NET
// Fails if the SDK has a dependency, or uses what an ahead-of-time compiler cannot see through.
static int CheckReferences()
{
    using var file = new PEReader(File.OpenRead(typeof(Client).Assembly.Location));
    var metadata = file.GetMetadataReader();
    var found = metadata.TypeReferences.Select(metadata.GetTypeReference)
        .Select(type => $"{metadata.GetString(type.Namespace)}.{metadata.GetString(type.Name)}")
        .Where(name => !name.EndsWith("Attribute", StringComparison.Ordinal) &&
            System.Text.RegularExpressions.Regex.IsMatch(name, "Reflection|Activator|Linq.Expressions|RuntimeBinder"))
        .Concat(metadata.AssemblyReferences.Select(a => metadata.GetString(metadata.GetAssemblyReference(a).Name)))
        .Where(name => name != "netstandard").ToList();
    found.ForEach(Console.WriteLine);
    return found.Count;
}
#endif

namespace Throng.Conformance
{
    internal sealed class MainThread : SynchronizationContext
    {
        private readonly BlockingCollection<(SendOrPostCallback, object?)> _queue = [];
        private readonly int _thread = Environment.CurrentManagedThreadId;

        public bool IsCurrentThread => Environment.CurrentManagedThreadId == _thread;

        public override void Post(SendOrPostCallback d, object? state) => _queue.Add((d, state));

        public void Run()
        {
            SetSynchronizationContext(this);
            foreach (var (run, state) in _queue.GetConsumingEnumerable()) run(state);
        }
    }
}
