package jsbuild

import (
	"regexp"
	"strings"
	"testing"
)

func TestClassesThatDifferFromTheirTypesAreReported(t *testing.T) {
	const main = `import {defineMatch} from "throng"; import * as cards from "./cards"
		export function InitModule() { return [defineMatch, cards] }`
	note := regexp.MustCompile(`cards.ts:(\d+): if a (.+) is shared .* (fields|getters) (\(.*\)).*`)
	for code, want := range map[string]string{
		"class Card { private rank = 1; protected readonly suit?: string; up = true }": "1 Card fields (rank, suit)",
		"/* {\n */\nclass Card {\n private rank\n f() {}\n}":                           "3 Card fields (rank)",
		"class Hand { constructor(public id: 1, private cards: string[]) {} }":         "1 Hand fields (cards)",
		"class A { s = '}'; r = /['}]/; t = `}`; f() { return {} } private x = 1 }":    "1 A fields (x)",
		"class Box<T extends {a: 1}> { private item!: T }":                             "1 Box fields (item)",
		"const Card = class { private rank = 1 }":                                      "1 Card fields (rank)",
		"export default class { private x = 1 }":                                       "1 default export fields (x)",
		"class Card { private rank = 1; f() { return {toJSON() {}} } }":                "1 Card fields (rank)",
		"class Card { private at = new Date().toJSON() }":                              "1 Card fields (at)",
		"class Hand { get size() { return 1 } private get top() { return 1 } }":        "1 Hand getters (size)",
		"abstract class A<T> { protected x = 1 }\nclass B extends A<number> {}":        "2 B fields (x)",
		"class A extends A { private x = 1 }":                                          "1 A fields (x)",

		"class Card { private rank = 1; get up() { return 1 } toJSON() { return {} } }":      "",
		"class A { toJSON() { return 1 } }\nclass B extends A { private x = 1 }":             "",
		"class Card { #rank = 1; private static all = []; private f() {} }":                  "",
		"class Card { private constructor() {} static get all() { return 1 } get() {} }":     "",
		"class Card { /* private a = 1 */ b = 'private c = 1'; d = {get e() { return 1 }} }": "",
	} {
		p, err := tree{"main.ts": main, "cards.ts": code + "\nexport {}"}.build(t, "", "")
		got := note.ReplaceAllString(strings.Join(p.Notes, "\n"), "$1 $2 $3 $4")
		if err != nil || got != want || len(p.Warnings) > 0 {
			t.Errorf("%s: got %q, %v, warnings %q; want %q", code, got, err, p.Warnings, want)
		}
	}
}

func TestClassesAreReportedOnlyIfAGameCanSendThem(t *testing.T) {
	for handler, want := range map[string]int{"{matchLoop() {}}": 0, "{matchShare() {}}": 1} {
		main := "class Card { private rank = 1 }\nfunction InitModule() { return " + handler + " }"
		p, err := tree{"main.ts": main}.build(t, "", "")
		if err != nil || len(p.Notes) != want {
			t.Errorf("%s: got %q, %v; want %d notes", handler, p.Notes, err, want)
		}
	}
}
