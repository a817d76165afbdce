using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Throng.Conformance;

/// <summary>Reads and writes the suite's lines. Mono has no System.Text.Json.</summary>
internal sealed class Json(string text)
{
    private int _at;

    public static Dictionary<string, object?> Parse(string text) => (Dictionary<string, object?>)new Json(text).Read()!;

    public static object? Value(string text) => new Json(text + " ").Read();

    private char Next()
    {
        while (text[_at] is <= ' ' or ',' or ':') _at++;
        return text[_at];
    }

    private object? Read()
    {
        var (first, from) = (Next(), _at++);
        if (first == '"')
        {
            while (text[_at] != '"') _at += text[_at] == '\\' ? 2 : 1;
            return Regex.Unescape(text[(from + 1).._at++]);
        }
        if (first is '[' or '{')
        {
            var all = new List<object?>();
            while (Next() is not (']' or '}')) all.Add(Read());
            _at++;
            return first == '[' ? all
                : Enumerable.Range(0, all.Count / 2).ToDictionary(i => (string)all[2 * i]!, i => all[2 * i + 1]);
        }
        while (char.IsLetterOrDigit(text[_at]) || text[_at] == '.') _at++;
        var word = text[from.._at];
        if (word.Contains('.')) return double.Parse(word, CultureInfo.InvariantCulture);
        return first switch { 'n' => null, 't' => true, 'f' => false, _ => long.Parse(word) };
    }

    public static string Snake(Enum value) => Regex.Replace($"{value}", "(?<=.)[A-Z]", "_$0").ToLowerInvariant();

    public static string Write(object? value) => value switch
    {
        null => "null",
        bool yes => yes ? "true" : "false",
        string or Guid or StreamId => Quote($"{value}"),
        long n => n is > -(1L << 53) and < 1L << 53 ? $"{n}" : $"{{\"$int\":\"{n}\"}}",
        ulong session => $"\"{session:x16}\"",
        byte[] bytes => $"{{\"$bytes\":\"{BitConverter.ToString(bytes).Replace("-", "").ToLowerInvariant()}\"}}",
        Enum name => Quote(Snake(name)),
        IDictionary map => Fields(map.Keys.Cast<string>().Select(key => $"{Quote(key)}:{Write(map[key])}")),
        IEnumerable list => $"[{string.Join(",", list.Cast<object>().Select(Write))}]",
        _ => Fields(value.GetType().GetProperties().Select(p =>
            $"\"{char.ToLowerInvariant(p.Name[0])}{p.Name[1..]}\":{Write(p.GetMethod!.Invoke(value, null))}")),
    };

    private static string Fields(IEnumerable<string> all) => $"{{{string.Join(",", all)}}}";

    private static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (var c in text) quoted.Append(c is < ' ' or > '~' or '"' or '\\' ? $"\\u{(int)c:x4}" : c.ToString());
        return quoted.Append('"').ToString();
    }
}
