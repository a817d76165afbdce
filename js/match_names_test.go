package js_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/js"
)

// TestMovedMatchKeepsItsClasses moves a match between programs in which the bundler renames the same code differently.
func TestMovedMatchKeepsItsClasses(t *testing.T) {
	const library = `export class Vec { who() { return %[1]q } }
		export class Vec3 { who() { return %[1]q + 3 } }
		export class Self { static one = new Self; who() { return %[1]q } }
		export function plain() { return %[1]q }
		export const arrow = () => %[1]q`
	program := func(imports string) *game {
		files := map[string]string{"main.ts": imports + "; export " + inInit(registerMatch(`
			matchLoop: () => ({state: [new a.Vec, new a.Vec3, new a.Self, {who: a.plain}, {who: a.arrow}]}),
			matchSignal: (c, l, n, d, t, state) => ({state, data: state.map(o => o.who()).join()})`))}
		for _, name := range []string{"a", "b", "moved"} {
			files[name+".ts"] = fmt.Sprintf(library, name[:1])
		}
		return &game{World: scripttest.New(t, script.Languages{js.Read}, files, func(*script.Options) {})}
	}
	move := func(from, to string) (string, error) {
		before, after := program(from).begin(), program(to).open()
		equal(t, before.Loop(0, nil), nil)
		saved, err := before.Save()
		equal(t, err, nil)
		if err := after.Restore(0, before.settings, saved); err != nil {
			return "", err
		}
		return after.Signal(0, "")
	}
	const a, b = `import * as a from "./a";`, `import * as b from "./b"; globalThis.other = b;`
	for _, from := range []string{a, a + b, b + a} {
		for _, to := range []string{a, a + b, b + a} {
			if got, err := move(from, to); got != "a,a3,a,a,a" {
				t.Errorf("from %s to %s: got %q, %v", from, to, got, err)
			}
		}
	}
	got, _ := move(a, `import * as a from "./moved"`)
	equal(t, got, "m,m3,m,m,m")
	_, err := move(a+b, b) // another file's class must not replace a deleted one
	wantError(t, err, "no longer have")
}
