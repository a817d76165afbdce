package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/netio/admin/route"
)

func TestMistakesAreReported(t *testing.T) {
	type inexact struct {
		Score int64
		Value json.RawMessage
	}
	r := route.New(route.Spec{Name: "a.b", Pattern: "POST /a", Doc: "A", Scope: route.BoardsRead, Changes: true},
		func(*route.Call, *inexact) (route.Empty, error) { return route.Empty{}, nil })
	unaudited := route.New[route.Empty, route.Empty](
		route.Spec{Name: "a.c", Pattern: "POST /c", Doc: "C", Scope: route.BoardsWrite}, nil)
	_, err := typeScript(route.List(r, r, unaudited))
	for _, want := range []string{"64-bit", "a string for JSON", "viewer", "same name", "set Changes"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q is missing in: %v", want, err)
		}
	}
}
