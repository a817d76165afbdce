package script

import (
	"context"
	"io/fs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/source"
)

// A Language compiles the modules of one script language in a directory, ignoring all other files.
// If there are no such modules, it returns nil or a Program with empty Names.
type Language func(d Directory, files source.Listing) (*Program, error)

// Directory is a module directory, or an archive of one.
type Directory struct {
	FS         fs.FS
	Path       string // the directory's path on disk, if it has one
	Entrypoint string // the configured JavaScript entry file, or "" to search for one
	File       string // if set, only this file and its dependencies are read
	// Packed is set if FS is an archive made by Modules.Archive. An archive also holds data files,
	// which a language must not mistake for its entry point.
	Packed bool
	// Used, if set, receives the relative path of each file that a build reads, even if the build
	// fails. A language that reads only files from source.List need not call it.
	Used func(file string)
}

// Program is the compiled, immutable form of one language's modules.
type Program struct {
	Language  string // "Lua", "JavaScript" or "Go"
	CamelCase bool   // hooks receive messages in JavaScript's form; see hook.Script

	Names   []string          // the modules' names, in load order
	Files   map[string][]byte // what the archive must hold to compile the program again, by path
	Tests   []string          // the paths of test files
	Skipped []string          // warnings about files that are not loaded
	Notes   []string          // see Modules.Notes
	// Sources is a checksum of the files from which the program was built, if it was. The paths of
	// the build's results in Files start with a dot.
	Sources string

	// ReadsFiles is set if the code mentions nk.file_read or nk.fileRead. Literals then holds the
	// code's string literals. A data file of an uncommon type is deployed only if a literal refers
	// to it.
	ReadsFiles bool
	Literals   []string
	// UsesNPM means that a file in node_modules is deployed as data only if its path is in
	// Literals.
	UsesNPM bool

	// Warnings, if set, returns problems that can be found without running the code. It receives
	// all files of the archive.
	Warnings func(files map[string][]byte, hasMatch func(name string) bool) []string
	// New returns an Interpreter for the program, without running any code.
	New func(*Environment) Interpreter
}

// Interpreter runs one Program on a node. It must be safe for concurrent use.
type Interpreter interface {
	// Load runs the program's initialization code. It is called once, before Enter and Count.
	Load() (Registered, error)
	// Enter reserves a VM for the call, passes it to the callback and returns the callback's error.
	// The callback may run several script functions, but must not keep their results after it
	// returns.
	Enter(ctx context.Context, c *Call, use func(VM) error) error
	// Count returns the number of idle VMs and the number of calls in progress.
	Count() (idle, busy int)

	// HasMatch reports whether a match handler with this name exists. HasMatch and OpenMatch may be
	// called before and during Load, because initialization code can create matches.
	HasMatch(name string) bool
	// MatchRules returns the rules of a handler that exists. It is called only after Load.
	MatchRules(name string) authoritative.Rules
	// OpenMatch returns the handler of a new authoritative match.
	OpenMatch(name string, id grid.ID, d authoritative.Dispatcher) (authoritative.Handler, error)
}

// MatchLoader is an Interpreter that cannot open matches before it has run initialization code.
type MatchLoader interface {
	// LoadMatches replaces Load if only HasMatch and OpenMatch follow. It has no side effects.
	LoadMatches() error
}

// Registered lists what a program's initialization code has registered.
type Registered struct {
	Functions []nk.Key
	Matches   []string          // the names of match handlers, if the language registers them
	Schedules map[string]string // cron expressions by name
	Indexes   []index.Definition

	PurchaseProviders purchase.Providers // without their functions
}

// VM runs one call at a time.
type VM interface {
	// Module returns the state of the nk functions in this VM. For Go, its field VM is nil.
	Module() *nk.Module
	// Run calls a registered function, and returns exactly c.Results values. The slice is valid
	// until the next Run. If the script fails, the error is an *Error.
	Run(ctx context.Context, c *Call) ([]nk.Value, error)
	// Tree converts a before hook's result to the types that hook.Script lists. It enforces
	// hook.DepthMax and hook.ValuesMax.
	Tree(v nk.Value) (any, error)
}

// Call describes one call of a registered function. It is reused after Interpreter.Enter returns.
type Call struct {
	Key    nk.Key
	Caller *grid.Caller
	Limits limit.Limits
	// Payload is the only argument of an RPC, and Query is the query string of its URL.
	Payload, Query string
	// Args holds the arguments of any other function. For before and after hooks they have the
	// types that hook.Script lists, and otherwise the types that nk.VM.Convert accepts, or for Go
	// the types that package callback lists.
	Args    []any
	Results int // how many values the caller reads
	// Usage is set by VM.Run, if the language makes long calls take turns on the CPU.
	Usage limit.Usage

	trace trace
}

// Origin returns the data from which the call's context argument is built.
func (c *Call) Origin() Origin {
	return Origin{Caller: c.Caller, Mode: c.Key.Mode, Name: c.Key.Name, Query: c.Query,
		trace: c.trace}
}
