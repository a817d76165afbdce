using System.Reflection;

namespace Throng.Conformance;

internal static class Released
{
    // Fails if the SDK has lost part of the API of an earlier build.
    public static int Check(string path)
    {
        var lost = Describe(Assembly.LoadFile(path)).Except(Describe(typeof(Client).Assembly)).ToList();
        lost.ForEach(fact => Console.WriteLine($"released, but changed or gone: {fact}"));
        return Math.Sign(lost.Count);
    }

    private static IEnumerable<string> Describe(Assembly sdk) => sdk.GetExportedTypes().SelectMany(type =>
        type.GetMembers().SelectMany(Describe)
            .Concat(type.GetInterfaces().Append(type.BaseType).Where(t => t is { IsVisible: true }).Select(t => $"{t}"))
            .Select(fact => $"{type}: {fact}"));

    private static IEnumerable<string> Describe(MemberInfo member)
    {
        if (member is FieldInfo { IsLiteral: true, FieldType.IsEnum: true } field)
            return [$"{field} = {field.GetRawConstantValue()}"];
        if (member is not MethodBase method) return [$"{member}"];

        // A method may gain optional parameters, also before its cancellation token, which callers pass by name.
        var name = $"{(method as MethodInfo)?.ReturnType} {method.Name}";
        var all = method.GetParameters();
        var tokens = all.Where(p => p.IsOptional && p.ParameterType == typeof(CancellationToken)).ToList();
        var others = all.Except(tokens).ToList();
        return Enumerable.Range(0, others.Count + 1).Skip(others.Count(p => !p.IsOptional))
            .Select(n => $"{name}({string.Join(", ", others.Take(n).Select(p => $"{p.ParameterType} {p.Name}"))})")
            .Concat(tokens.Select(p => $"{name} takes {p.Name}"));
    }
}
