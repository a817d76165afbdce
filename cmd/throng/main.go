// Command throng is the game server and its command-line tools. The commands are implemented in
// cmd/internal/cli, and the server in cmd/internal/node.
package main

import (
	"os"

	"github.com/thronggrid/throng/cmd/internal/cli/root"
)

// version is set by a release build: -ldflags "-X main.version=v0.8.0".
var version string

func main() { os.Exit(root.Run(version, os.Args[1:], os.Stdout, os.Stderr)) }
