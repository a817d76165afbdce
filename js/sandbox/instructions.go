package sandbox

import (
	"math/big"
	"reflect"
	"strings"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script/heap"
	"github.com/thronggrid/throng/grid/script/limit"
)

// checkEvery is the greatest distance between two instructions that check the call's limits.
const checkEvery = 8

// An operator executes one of goja's instructions with additional checks.
type operator func(*VM, instruction)

// checkpoint wraps a goja instruction to check the call's limits. It counts itself and the
// preceding unwrapped instructions towards the instruction limit.
type checkpoint struct {
	original instruction
	steps    int
	run      operator // nil if the original needs no other check
}

func (c *checkpoint) exec(machine pointer) {
	vm := of(*machineRuntime.In(machine))
	if vm.meter.Count(c.steps) || vm.stopped != nil {
		vm.check()
	}
	if c.run == nil {
		c.original.exec(machine)
	} else {
		c.run(vm, c.original)
	}
}

// instrument adds limit checks to a compiled program and all its functions. It wraps instructions
// in place, so jumps and source positions stay valid.
func instrument(p *goja.Program) {
	code, steps := *heap.Lookup[[]instruction](p, "code"), 0
	if len(code) == 0 || reflect.TypeOf(code[0]) == reflect.TypeFor[*checkpoint]() {
		return
	}
	for i, in := range code {
		if in == nil {
			continue
		}
		v := reflect.Indirect(reflect.ValueOf(in))
		name := strings.TrimPrefix(v.Type().Name(), "_")
		for _, field := range []string{"prg", "ctor", "initFields"} {
			if f := heap.Lookup[*goja.Program](in, field); f != nil && *f != nil {
				instrument(*f)
			}
		}
		run := operatorFor(name)
		loops := v.Kind() == reflect.Int32 && v.Int() <= 0 // jumps hold a relative offset
		if steps++; steps == checkEvery || run != nil || loops || strings.HasPrefix(name, "call") {
			code[i], steps = &checkpoint{in, steps, run}, 0
		}
	}
	code[0] = &checkpoint{code[0], 1, entering(limit.NewLane())}
}

// operatorFor returns the extra check for the goja instruction with the given type name, or nil if
// it needs none.
func operatorFor(name string) operator {
	switch name {
	case "add":
		return add
	case "concatStrings":
		return fillTemplate
	case "mul":
		return arithmetic(func(bits float64, y *big.Int) float64 { return bits + log2(y) })
	case "exp":
		return arithmetic(func(bits float64, y *big.Int) float64 { return bits * toFloat(y) })
	case "sal":
		return arithmetic(func(bits float64, y *big.Int) float64 { return bits + toFloat(y) })
	case "sar":
		return arithmetic(func(bits float64, y *big.Int) float64 { return bits - toFloat(y) })
	case "ret", "cret":
		return leaving
	case "callEval", "callEvalStrict", "callEvalVariadic", "callEvalVariadicStrict":
		return directEval
	case "copySpread", "enumerate", "createDestructSrc":
		return func(vm *VM, in instruction) { vm.fitKeys(vm.operands(1)[0]); in.exec(vm.machine) }
	case "pushSpread", "pushArraySpread":
		return spread
	case "newArrayFromIter":
		return func(vm *VM, in instruction) { defer vm.leave(vm.enter(true)); in.exec(vm.machine) }
	case "newRegexp", "newAsyncFunc", "newAsyncArrowFunc", "newAsyncMethod", "newGeneratorFunc",
		"newGeneratorMethod":
		return func(vm *VM, in instruction) { in.exec(vm.machine); vm.guardIntrinsics() }
	}
	return nil
}

// entering returns the check for a function's first instruction, which limits the call depth. If
// the function is called as a handler, the lane semaphore limits its concurrent long-running calls.
func entering(lane limit.Lane) operator {
	return func(vm *VM, in instruction) {
		vm.entered++
		if depth := vm.depth(); depth > callsMax {
			vm.stop(ErrDepth)
		} else if depth == 1 && vm.lane == vm.host.cpu.Lane {
			vm.meter.Function = lane
			for _, last := range vm.operands(1) {
				vm.memory.Estimate += textLength(last) // the script may keep an RPC's payload
			}
		}
		in.exec(vm.machine)
	}
}

// leaving runs a return instruction. If the caller is a built-in that collects results, such as
// map, the returned value is counted towards the VM's memory.
func leaving(vm *VM, in instruction) {
	in.exec(vm.machine)
	if vm.builtin.keeps && *machineCounter.In(vm.machine) < 0 && vm.depth() <= vm.builtin.depth+1 {
		vm.receive(vm.operands(1)[0])
	}
}

// add runs the + operator. goja joins strings lazily, so the result can be checked afterwards.
func add(vm *VM, in instruction) {
	const joinEvery = 128 << 10
	both := vm.operands(2)
	left, right := both[0], both[1]
	in.exec(vm.machine)
	if sum, ok := vm.operands(1)[0].(goja.String); ok && sum.Length() >= joinEvery {
		vm.fitText(float64(sum.Length()))
		// Flatten the concatenated string occasionally, because each unjoined piece has a large
		// memory overhead.
		if sum.Length()/joinEvery > max(textLength(left), textLength(right))/joinEvery {
			vm.allocate(float64(sum.Length()))
			sum.CharAt(0)
		}
	}
}

// spread runs the spread operator (...x). It rejects an oversized array up front, whereas other
// iterables are checked at each element.
func spread(vm *VM, in instruction) {
	if list := vm.operands(1)[0]; kindOf(list) == "*goja.arrayObject" {
		vm.fitArray(lengthOf(list))
	}
	in.exec(vm.machine)
}

// fillTemplate joins the parts of a template literal.
func fillTemplate(vm *VM, in instruction) {
	length := 0
	for _, part := range vm.operands(int(reflect.ValueOf(in).Int())) {
		length += textLength(part)
	}
	vm.fitText(float64(length))
	vm.memory.Estimate += length
	in.exec(vm.machine)
}

// arithmetic returns a check that limits the size of a BigInt operation's result. The predict
// callback estimates that size in bits, from the left operand's bit length and the right operand's
// value y.
func arithmetic(predict func(bits float64, y *big.Int) float64) operator {
	return func(vm *VM, in instruction) {
		if x := vm.operands(2)[0]; !goja.IsNumber(x) {
			x, y := toNumeric(x), toNumeric(vm.operands(1)[0])
			copy(vm.operands(2), []goja.Value{x, y})
			if goja.IsBigInt(x) && goja.IsBigInt(y) {
				vm.fitBigInt(predict(log2(x.Export().(*big.Int)), y.Export().(*big.Int)))
			}
		}
		in.exec(vm.machine)
	}
}

func log2(n *big.Int) float64 { return float64(max(n.BitLen()-1, 0)) }

func toFloat(n *big.Int) float64 {
	f, _ := n.Float64()
	return f
}
