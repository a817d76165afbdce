package grid

import "strings"

// Source names the server code that makes a write. It is zero for clients, backends and staff.
type Source struct {
	// Function is an RPC's name, or a kind and a name, such as "match:race" or "cron:daily".
	Function string
	Version  uint64 // of the modules; 0 for a Go module
}

// Cause says on whose behalf the server itself makes a write. No request or module can set it.
type Cause uint8

// The causes that a ledger entry records. Other writes have the zero value.
const (
	CauseStaff    Cause = iota + 1 // a change through the admin API
	CauseImport                    // the import of an account
	CausePurchase                  // a bundle that has recorded a purchase
)

// StartupFunction is the Source.Function of scripts that are loading, as in run_once.
const StartupFunction = "startup:"

// Writes selects writes by their source and time. A zero field selects all.
type Writes struct {
	Source
	From, To int64 // in Unix microseconds; To is excluded
}

// Has reports whether w selects a write.
func (w *Writes) Has(s Source, at int64) bool {
	return (w.Function == "" || strings.EqualFold(w.Function, s.Function)) &&
		(w.Version == 0 || w.Version == s.Version) && at >= w.From && (w.To == 0 || at < w.To)
}
