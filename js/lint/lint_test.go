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

		"const q = 'SELECT id ' + x +\n' FROM users'; nk.sqlQuery(q)": "a.js:1: Throng does not keep",
		"nk.sqlExec(`delete from storage where key = ${k}`)":          "table storage: use storageDelete",
		"nk.sqlQuery('select 1 from game.users'); 'pick from users'":  "",
		"const hint = 'Select one from groups'":                       "",
		"nk.sqlQuery('select /* copy */ 1 from users')":               "",
		"new URL(a)":       "URL does not exist",
		"setTimeout(f, 1)": "setTimeout does not exist",
		"typeof Buffer && Buffer.from(); let fetch; fetch()": "",
	} {
		got := MissingFunctions("a.js", code, nil)
		if len(got) != min(len(want), 1) || !strings.Contains(strings.Join(got, ""), want) {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}
