package hook

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid/nakama"
)

func TestJSONFieldIsAString(t *testing.T) {
	if got, err := shapeOf(nakama.Field{Type: reflect.TypeFor[nakama.JSON]()}).check("{}"); got != "{}" {
		t.Errorf("got %v, %v", got, err)
	}
}
