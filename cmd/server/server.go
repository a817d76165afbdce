// Package server is the throng command with a game's Go module compiled in. "throng build" adds the
// call of Main to a module. A game that prefers to build with its own tools writes that call
// itself:
//
//	func main() { server.Main(InitModule) }
package server

import (
	"os"

	"github.com/thronggrid/throng/cmd/internal/cli/root"
	"github.com/thronggrid/throng/golang"
)

// version is set by "throng build".
var version string

// Main runs the command line and exits. The argument is the module's InitModule, as for Nakama.
func Main(init golang.InitModule) {
	os.Exit(root.RunWith(init, version, os.Args[1:], os.Stdout, os.Stderr))
}
