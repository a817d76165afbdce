package nakama

import "encoding/json"

// EncodeJSON returns the JSON of a reply, usually in a new slice. A reply with an AppendJSON method
// is instead appended to buf, without reflection.
func EncodeJSON(buf []byte, reply any) ([]byte, error) {
	if r, ok := reply.(interface{ AppendJSON([]byte) []byte }); ok {
		return r.AppendJSON(buf), nil
	}
	return json.Marshal(reply)
}

// AppendString appends text as a JSON string, exactly as encoding/json would.
func AppendString(b []byte, text string) []byte {
	start, done := len(b), 0
	b = append(b, '"')
	for i := range len(text) {
		switch c := text[i]; {
		case c == '"' || c == '\\': // handle these inline, because values often contain JSON
			b, done = append(append(b, text[done:i]...), '\\'), i
		case c < ' ' || c >= 0x7f || c == '<' || c == '>' || c == '&':
			quoted, _ := json.Marshal(text) // a string always encodes
			return append(b[:start], quoted...)
		}
	}
	return append(append(b, text[done:]...), '"')
}
