package nk

import (
	"cmp"

	"github.com/thronggrid/throng/grid/manual"
)

// Unsupported reports whether a name belongs to a feature that Nakama has and Throng does not.
func Unsupported(name string) bool { return WhyUnsupported(name) != "" }

// WhyMissing is the message for a call to a function that does not exist or is unsupported.
func WhyMissing(name string) string {
	return "nakama." + name + " does not exist: " +
		cmp.Or(WhyUnsupported(name), manual.Page("reference/functions.md")+" lists the functions")
}

// WhyUnsupported returns the reason for an Unsupported name, and "" for any other.
func WhyUnsupported(name string) string {
	if name == "get_satori" {
		return "Throng does not connect to Satori"
	}
	return ""
}
