package lint

import (
	"strings"
	"testing"
)

func TestMissingFunctions(t *testing.T) {
	for code, want := range map[string]string{
		"function f(nk) {\n var a = nk.storageReed() }":        "a.js:2: nk.storageReed does not exist",
		"class A { f() { return `${this.nk.jsonEncode()}` } }": "nk.jsonEncode",
		"(ctx, logger2, api, p) => [1].map(() => api.nope())":  "nk.nope",
		"nk2.getSatori()": "does not connect to Satori",
		"nk.getSatori()":  "Satori",
		"nk.storageRead(); nk.uuidv4(); nk.hasOwnProperty('a')":  "",
		"if (nk.maybe) nk.maybe(); nk.perhaps?.()":               "",
		"'nk.a()'; /* nk.b() */ tank.c(); (a, b, c, d) => c.e()": "",
	} {
		got := MissingFunctions("a.js", code, nil)
		if len(got) != min(len(want), 1) || !strings.Contains(strings.Join(got, ""), want) {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}
