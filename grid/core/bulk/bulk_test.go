package bulk

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

func FuzzDecodeRequest(f *testing.F) {
	item := Item{record.AppendTuple(nil, stateKey...), []byte{rowMark}, true}
	f.Add((&Request{Action: WriteItems, Set: "s", Block: 3, Items: []Item{item, {}}}).Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		q, err := DecodeRequest(b)
		if err != nil {
			return
		}
		if again, err := DecodeRequest(q.Append(nil)); !reflect.DeepEqual(q, again) {
			t.Errorf("%+v became %+v, %v", q, again, err)
		}
		for _, item := range q.Items {
			_, _ = DecodeRow(manifests, item)
		}
	})
}

func TestAppendRowIgnoresKeyOrder(t *testing.T) {
	a := AppendRow(nil, &record.Row{Doc: []byte("\x82\xa1a\x01\xa1b\x91\x82\xa1x\x02\xa1y\x03")})
	b := AppendRow(nil, &record.Row{Doc: []byte("\x82\xa1b\x91\x82\xa1y\x03\xa1x\x02\xa1a\x01")})
	if !bytes.Equal(a, b) || len(a) != 15 {
		t.Errorf("got %x and %x", a, b)
	}
}

func TestServeNamesWhatIsMissing(t *testing.T) {
	for want, s := range map[string]*grid.Services{
		"database_url":     {},
		"the same version": {Records: record.None{}},
	} {
		_, err := Serve(t.Context(), s, nil, &Request{Action: WriteItems, Set: "unknown"})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
