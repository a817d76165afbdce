package main

import (
	"testing"

	"github.com/thronggrid/throng/cmd/servertest"
)

func TestProviderCreatesOneAccount(t *testing.T) {
	nk := servertest.Start(t, InitModule).Nakama
	for _, wantCreated := range []bool{true, false} {
		_, _, created, err := nk.Authenticate(t.Context(), "discord", object{"id": "ada"}, "", "", true)
		if err != nil || created != wantCreated {
			t.Errorf("got %v, %v; want %v", created, err, wantCreated)
		}
	}
}
