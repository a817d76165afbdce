package cli

import (
	"encoding/json"
	"io"
	"strings"
	"testing"
)

func TestJSONEscapesControls(t *testing.T) {
	controls := "\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069"
	for r := rune(0x7f); r <= 0x9f; r++ {
		controls += string(r)
	}
	value := map[string]any{controls: controls, "raw": json.RawMessage(`"` + controls + `"`)}
	for _, write := range []func(io.Writer, any) error{PrintJSON, PrintIndentedJSON} {
		var out strings.Builder
		if err := write(&out, value); err != nil || strings.ContainsAny(out.String(), controls) {
			t.Errorf("printed %q: %v", out.String(), err)
		}
		var got map[string]string
		err := json.Unmarshal([]byte(out.String()), &got)
		if err != nil || got[controls] != controls || got["raw"] != controls {
			t.Errorf("the output decodes to %q: %v", got, err)
		}
	}
}
