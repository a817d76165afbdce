package wire

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid/pack"
)

func TestHelloCarriesTheMoveFlags(t *testing.T) {
	for _, want := range []Hello{{CanMove: true}, {CanMove: true, Moves: true, GameVersion: "1.2"}} {
		got := Hello{Moves: true, GameVersion: "left over"}
		in := pack.NewCursor(want.Append(nil))
		if err := got.Decode(&in); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
}
