using System.Collections;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Throng.Conformance;

/// <summary>Calls the generated methods by name, with the suite's JSON form of their values.</summary>
internal static class ByName
{
    private static string Pascal(string name) =>
        string.Concat(name.Split('_').Select(w => char.ToUpperInvariant(w[0]) + w[1..]));

    public static async Task<string> Call(Client client, string operation, string request)
    {
        var (names, fields) = (operation.Split('.'), JsonNode.Parse(request)!.AsObject());
        var feature = typeof(Operations).GetProperty(Pascal(names[0]))?.GetValue(client);
        var method = feature?.GetType().GetMethod(Pascal(names[1]) + "Async")
            ?? throw new ThrongException(ErrorCode.Unimplemented, $"the SDK has no method for {operation}");
        var task = (Task)method.Invoke(feature, method.GetParameters().Select(p =>
            FromJson(fields[p.Name!], p.ParameterType)).ToArray())!;
        await task;
        return method.ReturnType == typeof(Task) ? "{}" : JsonSerializer.Serialize(ToJson(((dynamic)task).Result));
    }

    private static object? FromJson(JsonNode? json, Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (json == null) return null;
        if (type.IsEnum) return Enum.Parse(type, Pascal((string)json!));
        if (type == typeof(ulong)) return ulong.Parse((string)json!, NumberStyles.HexNumber);
        if (type == typeof(long) && json is JsonObject) return long.Parse((string)json["$int"]!);
        if (type == typeof(byte[])) return Convert.FromHexString((string)json["$bytes"]!);
        if (type == typeof(StreamId)) return ParseStream(((string)json!).Split(':', 2));
        if (json is JsonArray array)
        {
            var list = Array.CreateInstance(type.GenericTypeArguments[0], array.Count);
            for (var i = 0; i < array.Count; i++) list.SetValue(FromJson(array[i], type.GenericTypeArguments[0]), i);
            return list;
        }
        if (type.Assembly != typeof(Client).Assembly) return json.Deserialize(type);
        var constructor = type.GetConstructors()[0];
        var value = constructor.Invoke(new object?[constructor.GetParameters().Length]);
        foreach (var (name, field) in json.AsObject())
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

    public static object? ToJson(object? value) => value switch
    {
        null or string or bool or Guid => value,
        long n => n is > -(1L << 53) and < 1L << 53 ? n : new Dictionary<string, string> { ["$int"] = $"{n}" },
        ulong session => $"{session:x16}",
        byte[] bytes => new Dictionary<string, string> { ["$bytes"] = Convert.ToHexString(bytes).ToLowerInvariant() },
        Enum => JsonNamingPolicy.SnakeCaseLower.ConvertName($"{value}"),
        StreamId => $"{value}",
        IReadOnlyDictionary<string, long> amounts => amounts.ToDictionary(a => a.Key, a => ToJson(a.Value)),
        IEnumerable list => list.Cast<object>().Select(ToJson).ToList(),
        _ => value.GetType().GetProperties().ToDictionary(p => JsonNamingPolicy.CamelCase.ConvertName(p.Name), p =>
            ToJson(p.GetValue(value))),
    };
}
