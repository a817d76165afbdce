using System.Globalization;

namespace Throng.Conformance;

/// <summary>Calls the generated methods by name, with the suite's JSON form of their values.</summary>
internal static class ByName
{
    private static string Pascal(string name) =>
        string.Concat(name.Split('_').Select(w => char.ToUpperInvariant(w[0]) + w[1..]));

    public static async Task<string> Call(Client client, string operation, string request)
    {
        var (names, fields) = (operation.Split('.'), Json.Parse(request));
        var feature = typeof(Operations).GetProperty(Pascal(names[0]))?.GetMethod!.Invoke(client, null);
        var method = feature?.GetType().GetMethod(Pascal(names[1]) + "Async")
            ?? throw new ThrongException(ErrorCode.Unimplemented, $"the SDK has no method for {operation}");
        var task = (Task)method.Invoke(feature, method.GetParameters().Select(p =>
            FromJson(fields.GetValueOrDefault(p.Name!), p.ParameterType)).ToArray())!;
        await task;
        return method.ReturnType == typeof(Task) ? "{}"
            : Json.Write(method.ReturnType.GetProperty("Result")!.GetMethod!.Invoke(task, null));
    }

    private static object? FromJson(object? json, Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (json == null) return null;
        if (type.IsEnum) return Enum.Parse(type, Pascal((string)json!));
        if (type == typeof(ulong)) return ulong.Parse((string)json!, NumberStyles.HexNumber);
        if (type == typeof(Guid)) return Guid.Parse((string)json);
        var fields = json as Dictionary<string, object?>;
        if (type == typeof(long) && fields != null) return long.Parse((string)fields["$int"]!);
        if (fields?.GetValueOrDefault("$bytes") is string hex)
            return Enumerable.Range(0, hex.Length / 2).Select(i => Convert.ToByte(hex.Substring(2 * i, 2), 16))
                .ToArray();
        if (type == typeof(StreamId)) return ParseStream(((string)json!).Split(':', 2));
        if (json is List<object?> array)
        {
            var list = Array.CreateInstance(type.GenericTypeArguments[0], array.Count);
            for (var i = 0; i < array.Count; i++) list.SetValue(FromJson(array[i], type.GenericTypeArguments[0]), i);
            return list;
        }
        if (fields == null) return json;
        if (type.Assembly != typeof(Client).Assembly) return fields.ToDictionary(f => f.Key, f => (string)f.Value!);
        var constructor = type.GetConstructors()[0];
        var value = constructor.Invoke(new object?[constructor.GetParameters().Length]);
        foreach (var (name, field) in fields)
        {
            var property = type.GetProperty(Pascal(name))!;
            property.SetValue(value, FromJson(field, property.PropertyType));
        }
        return value;
    }

    private static StreamId ParseStream(string[] s) => s[0] switch
    {
        "room" => StreamId.Room(s[1]),
        "custom" => StreamId.Custom(s[1]),
        "direct" => StreamId.Direct(Guid.Parse(s[1][..36]), Guid.Parse(s[1][37..])),
        "status" => StreamId.Status(Guid.Parse(s[1])),
        "group" => StreamId.Group(Guid.Parse(s[1])),
        "match" => StreamId.Match(Guid.Parse(s[1])),
        _ => StreamId.Party(Guid.Parse(s[1])),
    };
}
