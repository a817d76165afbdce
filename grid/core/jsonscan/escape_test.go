package jsonscan

import "testing"

func TestPrintable(t *testing.T) {
	for text, want := range map[string]string{
		"Jürgen 日本 👩\u200d🚀\t\n":      "Jürgen 日本 👩\u200d🚀\t\n",
		"\x1b\r\x7f\u0085\u009b":      `\u001b\u000d\u007f\u0085\u009b`,
		"\u202e\u2066\u061c\u2028":    `\u202e\u2066\u061c\u2028`,
		"a\xffb\xc3":                  "a\ufffdb\ufffd",
		`\ud83d\ude00 \\ud83d \"\u00`: `\ud83d\ude00 \\ud83d \"\u00`,
		`\ude00\ud83d\u0041\ud83d`:    `\ufffd\ufffd\u0041\ufffd`,
	} {
		if got := string(Printable([]byte(text))); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestHasLoneSurrogate(t *testing.T) {
	for text, want := range map[string]bool{
		``: false, `\`: false, `\ud8`: false, `"\ufffd\n"`: false, `"\uD83D\ude00"`: false, `"\\ud83d"`: false,
		`"\ud83d"`: true, `"\ude00\ud83d"`: true, `"\\\ud83d"`: true, `"\ud83d\\ude00"`: true,
		`["\ud83d","\ude00"]`: true, `"\ud83d\ude00\uDE00"`: true,
	} {
		if got := HasLoneSurrogate([]byte(text)); got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}
