namespace Throng.Conformance;

/// <summary>Runs the commands for a match's shared state.</summary>
internal sealed class SharedCommands
{
    private readonly Match _match;
    private readonly Action<string> _emit;
    private readonly List<long> _allocated = new(1000); // this thread's total at each frame
    private string _latest = "{}";

    public SharedCommands(Match match, Action<string> emit)
    {
        (_match, _emit) = (match, emit);
        match.SharedChanged += Report;
    }

    private void Report(SharedValue shared) => _emit($"shared {_latest = shared.ToString()}");

    public string Run(string command)
    {
        if (command == "shared") return _latest;
        Action<SharedValue> Says(string what) => value => _emit($"each {what} {value.Key}");
        var (m, x) = (_match, _match.Shared["units"]);
        if (command == "smooth")
            return $"{m.Time:R} {m.Smooth(x)} {m.Smooth(x, 360)} {m.Smooth(x, snap: 99)} {m.Time:R} {m.RoundTrip}";
        if (command == "each") m.Each(s => s["units"], Says("add"), Says("change"), Says("remove"));
        else if (_allocated.Count > 0) // the median, because the connection's timer allocates now and then
            return $"{_allocated.Zip(_allocated.Skip(1), (a, b) => b - a).OrderBy(n => n).ElementAt(100)}";
        else
        {
            m.SharedChanged -= Report;
            m.SharedChanged += _ => _allocated.Add(GC.GetAllocatedBytesForCurrentThread());
            m.Each(s => s["units"], change: unit => m.Smooth(unit["x"]));
        }
        return "";
    }
}
