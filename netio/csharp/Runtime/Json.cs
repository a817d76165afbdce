#nullable enable
using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;

namespace Throng
{
    /// <summary>
    /// The little JSON that the HTTP API needs. .NET Standard has none, and Unity's needs reflection.
    /// </summary>
    internal sealed class Json
    {
        private const int DepthMax = 16;
        private static readonly Regex Token = new(@"\G[\s,:]*(""(?>[^""\\]+|\\.)*""|[\[\]{}]|[-+.\w]+)");
        private static readonly Json Missing = new();

        private readonly Dictionary<string, Json> _fields = new();

        /// <summary>
        /// A string's content, or the text of a number or boolean. It is null for other and missing values.
        /// </summary>
        public string? Text { get; private set; }
        public List<Json> Items { get; } = new();

        public Json this[string name] => _fields.TryGetValue(name, out var value) ? value : Missing;

        /// <summary>Parses a value. Malformed text gives a value that has no fields.</summary>
        public static Json Parse(string text)
        {
            var token = Token.Match(text);
            try { return Parse(ref token, 0); }
            catch (Exception e) when (e is FormatException or ArgumentException) { return Missing; }
        }

        private static Json Parse(ref System.Text.RegularExpressions.Match token, int depth)
        {
            if (!token.Success || depth == DepthMax) throw new FormatException();
            var (json, first) = (new Json(), token.Groups[1].Value);
            token = token.NextMatch();
            if (first is not ("[" or "{"))
                return new() { Text = first[0] == '"' ? Regex.Unescape(first[1..^1]) : first == "null" ? null : first };
            while (token.Groups[1].Value is not ("]" or "}"))
            {
                if (first == "[") json.Items.Add(Parse(ref token, depth + 1));
                else json._fields[Parse(ref token, depth + 1).Text ?? ""] = Parse(ref token, depth + 1);
            }
            token = token.NextMatch();
            return json;
        }

        public static string? Quote(string? text) => text == null ? null : $"\"{string.Concat(text.Select(Escape))}\"";

        private static string Escape(char c) =>
            c is '"' or '\\' or < ' ' ? "\\u" + ((int)c).ToString("x4", CultureInfo.InvariantCulture) : c.ToString();

        /// <summary>Returns an object whose values are already JSON. It omits those that are null.</summary>
        public static string Object(IEnumerable<(string Name, string? Value)> fields) =>
            $"{{{string.Join(",", fields.Where(f => f.Value != null).Select(f => $"{Quote(f.Name)}:{f.Value}"))}}}";

        public static string Object(params (string Name, string? Value)[] fields) => Object(fields.AsEnumerable());
    }
}
