package state_test

import (
	"encoding/hex"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/js/sandbox"
	"github.com/thronggrid/throng/js/state"
)

const declarations = `
	class Unit { #hp = 3; #twice() { return 2 * this.#hp } get power() { return this.#twice() } hit() { this.#hp-- } }
	class Hero extends Unit { #self = this; static make() { return new Hero } isSelf() { return this.#self === this } }
	class Bag extends Map { set() { throw 1 } }
	var Old = (function () { function Old() {} Old.prototype.n = function () { return 7 }; return Old })()
	function top() { return 5 }
	const adders = [1, 2].map(n => x => x + n), methods = {n() { return 8 }}, weak = new WeakMap;`

// roundTrips maps a value to a condition that must hold for its restored copy s.
var roundTrips = map[string]string{
	`[undefined, null, true, -0, NaN, 1.5, 2 ** 53, -5n, "é\ud800", "é"]`: `
		[undefined, null, true, -0, NaN, 1.5, 2 ** 53, -5n, "é\ud800", "é"].every((v, i) => Object.is(v, s[i]))`,

	`{b: 1, a: 2, ["__proto__"]: 3, "": 4, 7: 5}`: `JSON.stringify(s) == '{"7":5,"b":1,"a":2,"__proto__":3,"":4}'`,

	`(s = [1, , 2], s[4e9] = 3, s.x = 4, s)`:            `Object.entries(s).join() == "0,1,2,2,4000000000,3,x,4"`,
	`(s = {}, s.all = new Map([[s, new Set([s])]]), s)`: `s.all.get(s).has(s)`,
	`[new Date(5), new Date(NaN)]`:                      `s[0].getTime() == 5 && isNaN(s[1])`,
	`(s = /a/g, s.test("aa"), s)`:                       `s.lastIndex == 1 && s.test("aa") && !s.test("aa")`,
	`new RangeError("x")`:                               `s instanceof RangeError && s.message == "x"`,
	`Object.create(null)`:                               `Object.getPrototypeOf(s) === null`,
	`(s = Hero.make(), s.hit(), s)`:                     `s instanceof Hero && s.power == 4 && s.isSelf()`,
	`[new Old, Object.create(methods)]`:                 `s[0] instanceof Old && s[0].n() + s[1].n() == 15`,
	`Map.prototype.set.call(new Bag, 1, 2)`:             `s instanceof Bag && s.get(1) == 2`,
	`[top, adders[1], Math.max, Hero]`:                  `s[0] === top && s[1](1) == 3 && s[2](2) && s[3] === Hero`,
	`Object.defineProperty({}, "a", {get: top})`:        `s.a == 5 && Object.keys(s).length == 0`,
	`(s = {a: 1}, weak.set(s, 1), s)`:                   `s.a == 1`,

	`(s = Int16Array.of(1, 2), [s.subarray(1), new DataView(s.buffer)])`: `s[0] == "2" && s[0].buffer === s[1].buffer`,
	`Array(2000).fill().reduce(next => ({next}), null)`:                  `s.next.next.next != null`,
}

// inVM loads a test program, wrapped in a function like a bundle, and calls f. In f, evaluate() returns the JavaScript
// expression in value, and evaluate(s) returns the expression in check.
func inVM(t testing.TB, value, check string, f func(c *state.Codec, evaluate goja.Callable) error) error {
	p, err := sandbox.Compile("a.js", `(() => {`+declarations+`return s => s ? (`+check+`) : (`+value+`)})()`, nil)
	if err != nil {
		t.Fatal(err)
	}
	vm := sandbox.NewHost(time.Now).New()
	return vm.Run(t.Context(), limit.Limits{Time: time.Minute, Steps: 1e7, Bytes: 32 << 20}, func() error {
		root, err := vm.Load(p)
		if err != nil {
			return err
		}
		c := state.New(vm)
		c.FindCode(root)
		evaluate, _ := goja.AssertFunction(root)
		return f(c, evaluate)
	})
}

func save(t testing.TB, value, check string) (saved []byte, err error) {
	err = inVM(t, value, check, func(c *state.Codec, evaluate goja.Callable) error {
		v, err := evaluate(nil)
		if err == nil {
			saved, err = c.Save(v, 1<<16)
		}
		return err
	})
	return saved, err
}

func restore(t testing.TB, value, check string, saved []byte) error {
	return inVM(t, value, check, func(c *state.Codec, evaluate goja.Callable) error {
		v, err := c.Restore(saved)
		if err == nil {
			v, err = evaluate(nil, v)
		}
		if err == nil && !v.ToBoolean() {
			err = errors.New("the restored value differs")
		}
		return err
	})
}

func TestRoundTrip(t *testing.T) {
	for value, check := range roundTrips {
		saved, err := save(t, value, check)
		if err == nil {
			err = restore(t, value, check, saved)
		}
		if err != nil {
			t.Errorf("%s: %v", value, err)
		}
	}
}

func TestStoredFormat(t *testing.T) {
	const want = "a36a73310e0ac4064f626a656374c40970726f746f7479706507c401610f03c0c00ac4054172726179c40970726f746f" +
		"747970650003010005c40162001101c0c0c0c00ac403536574c40970726f746f747970650bc403746f70c40000c0c0c0"
	saved, err := save(t, `{a: [1, "b", new Set([top])]}`, "1")
	if got := hex.EncodeToString(saved); got != want {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestUnsavable(t *testing.T) {
	for value, want := range map[string]string{
		`{timers: [0, {done() {}}]}`:       `declared at the top level (at "timers[1].done")`,
		`{a: top.bind(1)}`:                 `a closure`,
		`{a: new (class {})}`:              `(at "a.[[Prototype]].constructor")`,
		`{a: Promise.resolve()}`:           `type Promise cannot be saved (at "a")`,
		`{a: new Proxy({}, {})}`:           `type proxy`,
		`{a: Symbol()}`:                    `a symbol`,
		`{a: {[Symbol()]: 1}}`:             `key is a symbol cannot be saved (at "a")`,
		`(s = new Old, weak.set(s, 1), s)`: `WeakMap`,
		`Array(99).fill("x".repeat(999))`:  `more than 65536 bytes`,
	} {
		if _, err := save(t, value, "1"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", value, err, want)
		}
	}
}

func FuzzRestore(f *testing.F) {
	const code = "[Hero, Bag, Old, top, adders, methods]"
	for value := range roundTrips {
		saved, _ := save(f, value, code)
		f.Add(saved)
		f.Add(saved[:len(saved)/2])
	}
	f.Fuzz(func(t *testing.T, saved []byte) {
		if err := restore(t, "1", code, saved); errors.Is(err, sandbox.ErrInternal) {
			t.Fatal(err)
		}
	})
}
