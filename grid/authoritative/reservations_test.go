package authoritative_test

import (
	"testing"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
)

func TestReservedSeatSurvivesACrash(t *testing.T) {
	for _, code := range []string{"", "friends"} {
		inWorld(t, func(w *world) {
			request := authoritative.PlayRequest{Module: "table saved 2", Code: code}
			ada, bo, cy := w.guest("ada"), w.guest("bo"), w.guest("cy")
			if _, err := ada.try(request); err != nil {
				t.Fatal(err)
			}
			seat, err := call.Do(w.Context(), w.calls, bo.Caller, authoritative.Play, &request)
			if err != nil || seat.ID != ada.match {
				t.Fatalf("bo got %v, %v", seat, err)
			}
			w.dead.Store(1)
			w.lead(2)

			if _, err := w.join(cy.Caller, seat.ID, ""); err == nil {
				t.Errorf("code %q: a stranger has taken the seat", code)
			}
			if _, err := w.join(bo.Caller, seat.ID, ""); err != nil {
				t.Errorf("code %q: the seat is lost: %v", code, err)
			}
		})
	}
}
