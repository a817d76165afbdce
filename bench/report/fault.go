package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Fault describes an injected fault and its effect on clients until recovery.
type Fault struct {
	At         float64        `json:"at"`     // seconds since the start of the run
	Sort       string         `json:"sort"`   // the kind of fault, such as "killed"
	Target     string         `json:"target"` // what failed, such as "node 3"
	Operations int64          `json:"operations"`
	NextWrite  float64        `json:"next_write"` // seconds until the next write, or -1
	AllWrites  float64        `json:"all_writes"` // seconds until all writes resumed, or -1
	Errors     map[string]int `json:"errors"`     // client errors by code

	// Service is the seconds until all nodes but one served, for a fault that lasts until then.
	Service float64 `json:"service,omitempty"`
	// Status is what the cluster's status said, and Named the seconds until then.
	Status string  `json:"status,omitempty"`
	Named  float64 `json:"named,omitempty"`
}

// statusRows lists the faults that the status has named.
func statusRows(fs []Fault) [][]string {
	rows := [][]string{{"at", "what", "sort", "service", "named", "the status said"}}
	for _, f := range fs {
		if f.Status != "" {
			rows = append(rows, []string{Number(f.At) + " s", f.Target, f.Sort,
				Number(cmp.Or(f.Service, f.AllWrites)) + " s", Number(f.Named) + " s", f.Status})
		}
	}
	if len(rows) == 1 {
		return nil
	}
	return rows
}

func faultRows(fs []Fault) [][]string {
	if len(fs) == 0 {
		return nil
	}
	rows := [][]string{{"at", "what", "sort", "writes", "next write", "everywhere", "errors"}}
	for _, f := range fs {
		rows = append(rows, []string{
			Number(f.At) + " s", f.Target, f.Sort, Number(float64(f.Operations)),
			Number(f.NextWrite) + " s", Number(f.AllWrites) + " s", f.Saw(),
		})
	}
	return rows
}

// Saw formats the clients' error counts, or returns "" if there were no errors.
func (f *Fault) Saw() string {
	var all []string
	for _, code := range slices.Sorted(maps.Keys(f.Errors)) {
		all = append(all, fmt.Sprintf("%d %s", f.Errors[code], code))
	}
	return strings.Join(all, ", ")
}
