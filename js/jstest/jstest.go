// Package jstest gives JavaScript modules to the tests of packages that may not import package js.
package jstest

import (
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/js"
)

// Languages holds only JavaScript.
var Languages = script.Languages{js.Read}
