package jsbuild

import (
	"strings"
	"testing"
)

// TestSourcesBehaveAsWithTSC covers what esbuild alone does differently from tsc and Rollup.
func TestSourcesBehaveAsWithTSC(t *testing.T) {
	const protocol = `/** Op codes { */
declare namespace Protocol {
  interface Move { x: number; kind: "}" }
  function parse(text: string): Move;
  const enum Op { Move = 1, /* } */ Hit = Move << 1, Name = "a}" }
  namespace Inner { export const enum Team { Red = 7 } class Unused { f(): void } }
}`
	const sword = "class Sword { static damage = 3; hit() { return Sword.damage } }\n"
	const ops = "[Protocol.Op.Hit, Protocol.Op.Name, Protocol.Inner.Team.Red].join()"
	const defines = `{"throng": {"define": {"__VERSION__": "1.2", "LIMITS": {"a": 3}, "process.env.REGION": "eu"}}}`
	const show = "declare const __VERSION__: string, LIMITS: any\n" +
		"const got = __VERSION__ + LIMITS.a + process.env.REGION\n"
	const joined, bundled = "\nfunction InitModule() { return got }", "\nexport function InitModule() { return got }"
	for name, c := range map[string]struct {
		files         tree
		want, warning string
	}{
		"class, joined":  {files: tree{"main.ts": sword + "const got = Sword.name" + joined}, want: "Sword"},
		"btoa, joined":   {files: tree{"main.ts": "const got = btoa('a')" + joined}, want: "YQ=="},
		"class, bundled": {files: tree{"main.ts": sword + "const got = Sword.name" + bundled}, want: "Sword"},
		"two classes of one name": {files: tree{"a.ts": "export class Item {}", "b.ts": "export class Item {}",
			"main.ts": "import {Item} from './a'; import * as b from './b'\nconst got = Item.name + b.Item.name" +
				bundled},
			want: "ItemItem"},
		"enum, joined": {files: tree{"z.d.ts": protocol, "b.ts": "const got = " + ops, "main.ts": joined},
			want: "2,a},7"},
		"enum, bundled": {files: tree{"z.d.ts": protocol, "main.ts": "const got = " + ops + bundled},
			want: "2,a},7"},
		"enum in the same file": {files: tree{"main.ts": protocol + "\nconst got = " + ops + bundled}, want: "2,a},7"},
		"enum in declare global": {files: tree{"z.d.ts": "export {}\ndeclare global {\n  const enum Op { Hit = 4 }\n}",
			"main.ts": "const got = Op.Hit" + bundled}, want: "4"},
		"constants, joined":  {files: tree{"tsconfig.json": defines, "main.ts": show + joined}, want: "1.23eu"},
		"constants, bundled": {files: tree{"tsconfig.json": defines, "main.ts": show + bundled}, want: "1.23eu"},
		"undefined constant": {files: tree{"main.ts": "declare const __DEV__: boolean\n" +
			"const got = 1, f = () => __DEV__; f.name" +
			joined}, want: "1", warning: "main.ts declares __DEV__, but nothing defines it"},
	} {
		p, err := c.files.build(t, "", "")
		got, warnings := evaluate(p, "InitModule()"), strings.Join(p.Warnings, "\n")
		if err != nil || got != c.want || !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
			t.Errorf("%s: got %q, %v, warnings %q; want %q", name, got, err, warnings, c.want)
		}
	}
}

// The expected values come from the WHATWG standards.
func TestWebGlobals(t *testing.T) {
	p, err := tree{"main.ts": "export function InitModule() { return TextEncoder }"}.build(t, "", "")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{
		{`new TextEncoder().encode("aé€😀\ud800").join()`,
			"97,195,169,226,130,172,240,159,152,128,239,191,189"},
		{`JSON.stringify(new TextEncoder().encodeInto("a€b", new Uint8Array(3)))`,
			`{"read":1,"written":1}`},
		{`new TextDecoder().decode(new TextEncoder().encode("\ufeffaé€😀").buffer)`,
			"aé€😀"},
		{`new TextDecoder().decode(Uint8Array.of(0xe2, 0x82, 97, 0xc0, 0xed, 0xa0, 0xff))`,
			"\ufffda\ufffd\ufffd\ufffd\ufffd"},
		{`{ const d = new TextDecoder(); d.decode(Uint8Array.of(97, 0xe2), {stream: true}) +
			d.decode(Uint8Array.of(0x82, 0xac)) }`,
			"a€"},
		{`try { new TextDecoder("utf8", {fatal: true}).decode(Uint8Array.of(0x80)) } catch (e) { e.name }`,
			"TypeError"},
		{`["", "a", "ab", "ab\xff"].map(s => btoa(s) + (atob(btoa(s)) === s)).join()`,
			"true,YQ==true,YWI=true,YWL/true"},
		{`atob(" YW\nI")`,
			"ab"},
		{`try { atob("a") } catch (e) { "refused" }`,
			"refused"},
	} {
		if got := evaluate(p, c[0]); got != c[1] {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
}
