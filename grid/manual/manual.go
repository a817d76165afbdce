// Package manual links messages to the manual of the running release, whose pages describe this
// program and never move. Messages need full addresses, because most users have no checkout.
//
// A state machine must not use these links: replicas of different releases would store different
// texts.
package manual

import (
	"regexp"
	"strings"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/fault"
)

const (
	files = "https://github.com/thronggrid/throng/blob/"

	// Main is the address of the files on the main branch. Help may use it, because it is pinned.
	Main = files + "main/"
)

// releaseVersion excludes the versions that Go and git describe derive from a commit.
var releaseVersion = regexp.MustCompile(`^v?(\d+\.\d+\.\d+(-(alpha|beta|rc)(\.?\d+)?)?)$`)

// pinned is the address of the running release's files, or nil in any other build.
var pinned atomic.Pointer[string]

// SetVersion sets the version of the running program. Links lead to the main branch until it is
// called, and for a version that is not a release.
func SetVersion(version string) {
	match := releaseVersion.FindStringSubmatch(version)
	if match == nil {
		pinned.Store(nil)
		return
	}
	address := files + "v" + match[1] + "/"
	pinned.Store(&address)
}

// Page returns the address of a page, such as "operate/database.md". Call it in the function that
// builds the message: package-level variables are initialised before the version is set.
func Page(name string) string {
	return Pin(Main + "docs/" + name)
}

// Pin returns the text with its links to the main branch replaced by links to the running release.
func Pin(text string) string {
	address := pinned.Load()
	if address == nil {
		return text
	}
	return strings.ReplaceAll(text, Main, *address)
}

// PinError returns a copy of the error for a client. It does not change a game's own error.
func PinError(e *fault.Error) fault.Error {
	linked := e.Linked()
	if !e.Thrown {
		linked.Message = Pin(linked.Message)
	}
	return linked
}
