package playerlist

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/thronggrid/throng/grid"
)

const ann, bob = "8f2a8b2f-9989-5439-aa68-fd8aed9ae1c1", "0c1d2e3f-0000-5000-8000-000000000002"

func inUTF16(text string) (file string) {
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		file += string([]byte{byte(unit), byte(unit >> 8)})
	}
	return file
}

// read describes the rows of a file, in which A and B stand for two user ids.
func read(file string) string {
	if !strings.HasPrefix(file, "\xff") {
		file = strings.NewReplacer("$A", ann, "$B", bob).Replace(file)
	}
	l, err := Parse([]byte(file), 3)
	if err != nil {
		return "error: " + err.Error()
	}
	var rows []string
	for _, r := range l.Rows {
		switch exact, _ := r.Names(); {
		case exact != nil:
			rows = append(rows, strings.Join(slices.Compact(slices.Sorted(slices.Values(exact))), " or "))
		case r.ID == grid.ID{}:
			rows = append(rows, fmt.Sprint("invalid line ", r.Line))
		default:
			rows = append(rows, map[string]string{ann: "A", bob: "B"}[r.ID.String()])
		}
	}
	return strings.Join(rows, ",")
}

func TestParse(t *testing.T) {
	for file, want := range map[string]string{
		"$A\n$B": "A,B",
		"\ufeffUser id\r\n$A\r\n\r\n $B\u00a0\r\n":     "A,B",
		"sep=;\nname;id\nAnn, the first;$A\n;\nBob;$B": "A,B",
		"Winners of May\n\nRank\tPlayer\r1\t$A\r2\t$B": "A,B",
		"Order,User ID\n$B,\"$A\"\n$A,'$B":             "A,B",
		"{" + strings.ToUpper(ann) + "}":               "A",
		inUTF16("id\tx\r\n" + ann + "\t1\r\n"):         "A",
		"Username;Score\nZo\xeb;1,5\n'007;2":           "Zoë,'007 or 007",
		"username\n$A\n":                               ann,
		ann[:30] + "\n$A\nann\n":                       "invalid line 1,A,invalid line 3",
		"name,user_id\nAnn,$A\nBob,\n":                 "A,invalid line 3",
		"$A,$B":                                        "error: line 1 has several ids",
		"n,username\n1,ann,bob":                        "error: line 2 has more cells",
		"username\n'kim\nlee|\n[a|b]c":                 "'kim,lee|,[a|b]c",
		"username\nann\nPlayerID\nUsername":            "ann,PlayerID,Username",
		"username\na\"b\n\"c\"\n\u200b":                "a\"b,\"c\" or c,\u200b",
		"\"username\"\n\"'=a;'+b\"\n\"'kim2\"":         "'=a;'+b or =a;+b,'kim2",
		"n, username\n1, kim":                          " kim or kim",
		"n|username\n1|lee|":                           "lee or lee|",
		"ann\nbob":                                     "error: it has no user ids",
		"user id\n":                                    "error: it must name 1 to 3",
		"$A\n$A\n$A\n$A":                               "error: it must name 1 to 3",
		"$A,\"x\n$B,y\n":                               "error: line 1 has a stray",
		"PK\x03\x04\x14":                               "error: it is a workbook",
		"\x89PNG\x00\x00":                              "error: it is not text",
	} {
		if got := read(file); got != want && !(strings.HasPrefix(want, "error") && strings.HasPrefix(got, want)) {
			t.Errorf("%q gives %q, want %q", file, got, want)
		}
	}
}

func TestLargeFilesTakeLittleMemory(t *testing.T) {
	const size = 11 << 20
	for part, want := range map[string]string{
		",": "16384 columns", "\r\n,,,,,,,,,,,,,,,,,,,": "10000000 cells", "\na": "1 to 1000 players", "a": "<nil>",
	} {
		file := []byte("username,n\n" + strings.Repeat(part, size/len(part)))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Parse(file, 1000)
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; used > size || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q allocates %d bytes, and gives %v", part, used, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte("sep=;\nname;user id\n\"a\";" + ann))
	f.Fuzz(func(t *testing.T, file []byte) {
		if l, err := Parse(file, 3); err == nil && (len(l.Rows) == 0 || len(l.Rows) > 3) {
			t.Errorf("%q has %d rows", file, len(l.Rows))
		}
	})
}
