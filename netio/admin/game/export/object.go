package export

import (
	"bytes"
	"crypto/md5"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/storage"
)

// Object is a storage object. Older exports have no version, and the oldest no permissions.
type Object struct {
	Collection string          `json:"collection"`
	Key        string          `json:"key"`
	Value      json.RawMessage `json:"value"`
	Created    time.Time       `json:"created"`
	Updated    time.Time       `json:"updated"`
	Read       string          `json:"read"`
	Write      string          `json:"write"`
	Version    string          `json:"version"`
	// Exact holds the stored bytes, if the export has to reformat Value.
	Exact []byte `json:"value_base64,omitempty"`
}

func newObject(x *storage.Object) Object {
	o := Object{x.Collection, x.Key, json.RawMessage(x.Value), time.UnixMicro(x.Created).UTC(),
		time.UnixMicro(x.Updated).UTC(), x.Read.Words()[x.Read], x.Write.Words()[x.Write],
		x.Version, nil}
	if written, _ := marshal(o.Value); string(jsonscan.Printable(written)) != x.Value {
		o.Exact = o.Value
	}
	return o
}

// marshal is json.Marshal without the escaping of <, > and &.
func marshal(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return bytes.TrimSpace(b.Bytes()), err
}

var unescape = strings.NewReplacer(`\\`, `\\`, `\u003c`, "<", `\u003e`, ">", `\u0026`, "&")

// Stored returns the value to store.
func (o *Object) Stored() string {
	if o.Exact != nil && o.Equals(string(o.Exact)) { // otherwise somebody has edited the value
		return string(o.Exact)
	}
	compact, _ := marshal(o.Value) // Value was decoded, so it is valid
	if o.Version == "" {
		return unescape.Replace(string(compact))
	}
	return string(compact)
}

// Equals reports whether a value differs from the object's only in its formatting.
func (o *Object) Equals(value string) bool {
	decode := func(text string) (v any) {
		d := json.NewDecoder(strings.NewReader(text))
		d.UseNumber()
		_ = d.Decode(&v) // leaves v nil
		return v
	}
	return reflect.DeepEqual(decode(value), decode(string(o.Value)))
}

// Lost describes what storing the value does not restore, if anything.
func (o *Object) Lost(value string) string {
	switch {
	case o.Write == "":
		return "the export is too old to have its permissions, formatting and version"
	case o.Version == "":
		return "the export is too old to have its formatting and version"
	case o.Version != fmt.Sprintf("%x", md5.Sum([]byte(value))):
		return "it gets a new version, because it came from Nakama or the file was edited"
	}
	return ""
}
