package admin

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

const (
	// HotSecondsMax is the longest allowed sampling period.
	HotSecondsMax     = 60
	hotSecondsDefault = 5
)

// HotKinds lists the valid values of HotQuery.Kind.
var HotKinds = [...]string{"slots", "boards", "channels"}

// HotQuery asks a node to find its busiest slots, leaderboards or chat channels.
type HotQuery struct {
	Kind string        // slots, boards or channels
	For  time.Duration // the sampling period, from 1 to HotSecondsMax seconds
}

// Hot is a sample of hot keys: the busiest slots, boards or channels of a node.
type Hot struct {
	Kind     string   `json:"kind"`
	Seconds  float64  `json:"seconds"`  // the sampling period
	Requests uint64   `json:"requests"` // total commands applied while sampling
	Top      []HotRow `json:"top"`      // the busiest first
}

// HotRow is the request count of one busy slot, leaderboard or chat channel.
type HotRow struct {
	Name     string `json:"name"` // a slot number, board name or stream name
	Slot     int    `json:"slot"`
	Requests uint64 `json:"requests"`      // estimated count, never below the true count
	Over     uint64 `json:"max_overcount"` // maximum overestimate in Requests
}

func (s *Server) hot(r *http.Request) (any, error) {
	if s.options.Node.Hot == nil {
		return nil, fault.New(fault.Unimplemented, "this node does not support hot key sampling")
	}
	q, err := readHot(r.URL.Query())
	if err != nil {
		return nil, err
	}
	return s.options.Node.Hot(r.Context(), q)
}

// readHot parses a query string such as ?kind=boards&seconds=5.
func readHot(in url.Values) (q HotQuery, err error) {
	q.Kind = in.Get("kind")
	if !slices.Contains(HotKinds[:], q.Kind) {
		return q, fault.New(fault.InvalidArgument, "?kind= must be one of %s",
			strings.Join(HotKinds[:], ", "))
	}
	seconds := hotSecondsDefault
	if text := in.Get("seconds"); text != "" {
		seconds, err = strconv.Atoi(text)
		if err != nil || seconds < 1 || seconds > HotSecondsMax {
			return q, fault.New(fault.InvalidArgument, "?seconds= must be a number from 1 to %d",
				HotSecondsMax)
		}
	}
	q.For = time.Duration(seconds) * time.Second
	return q, nil
}
