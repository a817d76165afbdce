// Package state saves a JavaScript value, such as a match's state, for another VM to restore.
//
// Data is copied with its shared references, cycles and property order. Code is saved by name: a
// value may refer to any function or class that existed when the program had loaded. Anything else
// is an error that gives the path of the value. Saving and restoring use a queue, so values may be
// nested to any depth. Both must run inside a sandboxed call, to which they charge their work.
package state

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/js/sandbox"
)

// Codec saves and restores the values of one VM.
type Codec struct {
	vm        *sandbox.VM
	provided  []namedObject
	functions []*goja.Object // the program's functions, in the order in which FindCode found them

	// The size of the last saved value, which saves Save from growing its buffers.
	lastBytes   int
	lastObjects int

	// These fields are used by Normalize.
	loaded  map[*goja.Object]bool         // objects that existed when the program finished loading
	visited map[*goja.Object]*goja.Object // each object's replacement, usually itself
	queue   []*goja.Object

	// These maps translate between functions and their saved names. They are built on first use,
	// because most saved values refer to no function.
	names  map[*goja.Object]reference
	byName map[string]*goja.Object
}

type namedObject struct {
	name   string
	object *goja.Object
}

// A reference names an object that exists in every VM, or a member of that object.
type reference struct {
	tag          int // tagProvided, tagBuiltin or tagCode
	name, member string
}

// New returns a Codec for a VM.
func New(vm *sandbox.VM) *Codec {
	return &Codec{vm: vm, visited: make(map[*goja.Object]*goja.Object)}
}

// Provide registers a server-created object, such as the logger. References to the object or its
// methods are then saved by name instead of being copied.
func (c *Codec) Provide(name string, o *goja.Object) {
	c.provided = append(c.provided, namedObject{name, o})
}

// providedAs returns the name that Provide gave to an object, or "".
func (c *Codec) providedAs(o *goja.Object) string {
	for _, p := range c.provided {
		if p.object == o {
			return p.name
		}
	}
	return ""
}

// FindCode records the functions that can be reached from root and from the global variables. It
// looks inside closures, because a bundle's top-level functions are local variables.
func (c *Codec) FindCode(root goja.Value) {
	var queue []*goja.Object
	seen, scopes := make(map[*goja.Object]bool), make(map[*sandbox.Scope]bool)
	c.loaded = seen
	add := func(values ...goja.Value) {
		for _, v := range values {
			if o, _ := v.(*goja.Object); o != nil && !seen[o] {
				seen[o], queue = true, append(queue, o)
			}
		}
	}
	for _, v := range c.vm.Globals {
		add(v)
	}
	for add(root); len(queue) > 0; queue = queue[1:] {
		o := queue[0]
		switch sandbox.Kind(o) {
		case "script":
			c.functions = append(c.functions, o)
			for _, s := sandbox.Closure(o); s != nil && !scopes[s]; s = s.Outer {
				scopes[s] = true
				add(s.Values...)
			}
			fallthrough
		case "base":
			add(o.Prototype())
		}
		for _, p := range sandbox.Properties(o) {
			add(p.Value, p.Getter, p.Setter)
		}
		for _, v := range sandbox.Elements(o) {
			add(v)
		}
		for key, v := range sandbox.Entries(o) {
			add(key, v)
		}
	}
}

// nameCode names the program's functions and their prototypes. Each is saved under the first of
// these names that applies, so that the name stays valid through as many edits as possible:
//
//	name@file            the name is unique; resolve also finds it in another file
//	name@@file           the name is unique only in its file
//	name                 the name is unique, and the file is unknown
//	name#checksum#count  any other function, identified by its source text
func (c *Codec) nameCode() {
	if c.names != nil {
		return
	}
	c.names, c.byName = make(map[*goja.Object]reference), make(map[string]*goja.Object)
	uses := make(map[string]int)
	for _, f := range c.functions {
		short, file := c.declaration(f)
		uses[short]++
		uses[short+"@"+file]++
	}
	for _, f := range c.functions {
		source, _ := sandbox.Closure(f)
		short, file := c.declaration(f)
		name := fmt.Sprintf("%s#%08x", short, crc32.ChecksumIEEE([]byte(source)))
		uses[name]++
		name = fmt.Sprintf("%s#%d", name, uses[name])
		if c.byName[name] = f; short != "" && uses[short] == 1 {
			c.byName[short], name = f, short
		}
		if inFile := short + "@" + file; file != "" && uses[inFile] == 1 {
			name = short + "@@" + file
			if c.byName[inFile], c.byName[name] = f, f; uses[short] == 1 {
				name = inFile
			}
		}
		c.names[f] = reference{tagCode, name, ""}
		// Several functions can share a prototype, so prefer its constructor.
		prototype, _ := f.Get("prototype").(*goja.Object)
		if _, named := c.names[prototype]; prototype != nil &&
			(!named || prototype.Get("constructor") == goja.Value(f)) {
			c.names[prototype] = reference{tagCode, name, "prototype"}
		}
	}
}

// declaration returns a function's name in the source code, and its file if that is known. It drops
// the underscore that esbuild adds to a class that refers to itself.
func (c *Codec) declaration(f *goja.Object) (name, file string) {
	if name, file = c.vm.Declaration(f); file == "" {
		name = nameOf(f)
	}
	return strings.TrimPrefix(name, "_"), file
}

func nameOf(function goja.Value) string {
	if f, ok := function.(*goja.Object); ok {
		if name, ok := f.Get("name").(goja.String); ok {
			return name.String()
		}
	}
	return ""
}

// referenceTo returns the name under which o is saved, if o is a function, prototype or server
// object that exists in every VM.
func (c *Codec) referenceTo(o *goja.Object, isPrototype bool) (r reference, found bool) {
	if name := c.providedAs(o); name != "" {
		return reference{tagProvided, name, ""}, true
	}
	var candidates []reference
	if _, isFunction := goja.AssertFunction(o); !isFunction && !isPrototype {
		return r, false
	} else if class, ok := o.Get("constructor").(*goja.Object); ok && !isFunction {
		if sandbox.Kind(class) != "script" {
			candidates = []reference{{tagBuiltin, nameOf(class), "prototype"}}
		}
	} else if sandbox.Kind(o) != "script" {
		candidates = []reference{{tagBuiltin, nameOf(o), ""}, {tagBuiltin, "Math", nameOf(o)}}
		for _, p := range c.provided {
			candidates = append(candidates, reference{tagProvided, p.name, nameOf(o)})
		}
	}
	for _, r := range candidates {
		if c.resolve(r) == o {
			return r, true
		}
	}
	c.nameCode()
	r, found = c.names[o]
	return r, found
}

// resolve returns the object that a reference names, or nil.
func (c *Codec) resolve(r reference) (o *goja.Object) {
	switch r.tag {
	case tagProvided:
		for _, p := range c.provided {
			if p.name == r.name {
				o = p.object
			}
		}
	case tagBuiltin:
		o, _ = c.vm.Runtime.GlobalObject().Get(r.name).(*goja.Object)
	case tagCode:
		c.nameCode()
		short, _, _ := strings.Cut(r.name, "@")
		if o = c.byName[r.name]; o == nil && !strings.Contains(r.name, "@@") {
			o = c.byName[short]
		}
	}
	if o != nil && r.member != "" {
		o, _ = o.Get(r.member).(*goja.Object)
	}
	return o
}
