package authoritative_test

import (
	"testing"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
)

func TestPlayFindsTheSeatOfARemovedHandler(t *testing.T) {
	inWorld(t, func(w *world) {
		const module = "table by mode 3"
		requests := []authoritative.PlayRequest{
			{Module: "table3"},
			{Module: "table3", Code: "friends"},
			{Module: module, Params: `{"mode":"duel","skin":"red"}`},
			{Module: module, Params: `{"mode":"race"}`},
		}
		ada := w.guest("ada")
		var seats []authoritative.PlayReply
		for _, r := range requests {
			seat, err := ada.try(r)
			if err != nil {
				t.Fatal(err)
			}
			seats = append(seats, seat)
		}
		w.isRemoved.Store(true)

		stranger := w.guest("bo")
		for i, r := range requests {
			if seat, err := ada.try(r); seat != seats[i] || err != nil {
				t.Errorf("%+v: got %v and %v, want %v", r, seat, err, seats[i])
			}
			if _, err := stranger.try(r); fault.CodeOf(err) != fault.NotFound {
				t.Errorf("%+v: a player without a seat got %v", r, err)
			}
		}
		for _, r := range []authoritative.PlayRequest{
			{Module: "table3", NewCode: true},
			{Module: "table3", Code: "others"},
			{Module: module, Params: `{"mode":"siege"}`},
		} {
			if _, err := ada.try(r); fault.CodeOf(err) != fault.NotFound {
				t.Errorf("%+v: got %v", r, err)
			}
		}

		_, _ = w.signal(seats[0].ID, "end")
		w.pass(0)
		if _, err := ada.try(requests[0]); fault.CodeOf(err) != fault.NotFound {
			t.Errorf("after the end: got %v", err)
		}
	})
}
