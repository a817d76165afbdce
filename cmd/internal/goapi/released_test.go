package goapi

import (
	"flag"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
)

const (
	module    = "github.com/thronggrid/throng/"
	sdk       = "netio/client"
	recording = "testdata/released.txt"
)

var release = flag.Bool("release", false, "record the API of the last release, from Git")

// documented lists the names that no signature of the SDK reaches, but that the manual, the examples or the SDK's
// comments show, and the errors that the SDK returns for programs to compare.
var documented = strings.Fields(`
	grid.AppendKey grid.ParseID grid.RequestsMax grid.StreamRoom grid.UserID
	grid/fault.CodeOf grid/fault.Error grid/fault.Of
	grid/bundle.Of grid/bundle.ReplyTo
	grid/profile.Update grid/purchase.Record grid/storage.Delete grid/storage.Write grid/wallet.Update
	grid/chat.HistoryMessagesMax grid/session.OnlineMax
	grid/maintenance.ErrClosed grid/maintenance.ErrOutdated grid/session.ErrEnded grid/turn.ErrNone`)

// serverOnly lists types and methods that the SDK reaches, but that only the server can use. A name without a package
// stands for that method of every type.
var serverOnly = strings.Fields(`
	Append AppendLast Apply Check Fields Words
	grid.Operation
	grid/chat.Message.Placeholder grid/match.DataEvent.Key grid/notification.Notification.Event
	grid/fault.Error.AtLevel grid/fault.Error.Formerly grid/fault.Error.Linked`)

func TestReleasedAPI(t *testing.T) {
	commit := grid.FeatureLevels[program.LastRelease-1].Released
	header := "# The Go SDK of release " + commit + ", recorded with -release.\n"
	if *release {
		lines := describeTree(t, program.Released(t, program.LastRelease, ""))
		program.Must(t, os.WriteFile(recording, []byte(header+strings.Join(lines, "\n")+"\n"), 0o644))
	}
	recorded, err := os.ReadFile(recording)
	program.Must(t, err)
	released, ok := strings.CutPrefix(string(recorded), header)
	if !ok {
		t.Fatalf("%s is not from the last release: run this test with -release", recording)
	}
	current := describeTree(t, program.Root(t))
	for line := range strings.SplitSeq(strings.TrimSpace(released), "\n") {
		if !slices.Contains(current, line) {
			t.Errorf("released, but changed or gone: %s", line)
		}
	}
}

// describeTree describes the Go SDK of a source tree. It reads the compiler's output, which is usually cached.
func describeTree(t *testing.T, root string) []string {
	mode := packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedTypes
	all, err := packages.Load(&packages.Config{Mode: mode, Dir: root, Env: program.BuildEnv()},
		"./"+sdk, "./netio/wire", "./grid/...")
	program.Must(t, err)
	var names []types.Object
	missing := slices.Clone(documented)
	for _, p := range all {
		if len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
		// Go repeats a cached test only if a file that the test itself has looked at changes.
		_, err := os.ReadDir(p.Dir)
		program.Must(t, err)
		for _, o := range exported(p.Types) {
			if p.PkgPath == module+sdk || slices.Contains(documented, nameOf(o)) {
				names = append(names, o)
				missing = slices.DeleteFunc(missing, func(name string) bool { return name == nameOf(o) })
			}
		}
	}
	if len(missing) > 0 {
		t.Errorf("documented, but not in %s: %s", root, missing)
	}
	return describe(names)
}
