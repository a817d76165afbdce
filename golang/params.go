package golang

import (
	"bytes"
	"encoding/base64"
	"encoding/gob"
	"encoding/json"
	"maps"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
)

// A match's parameters may travel to another node. Between Go functions they are encoded with gob,
// as on Nakama, which keeps their types. Otherwise they are JSON.

// gobPrefix starts parameters in gob and base64. JSON cannot start with it.
const gobPrefix = "gob:"

// registerParamTypes registers the types that Nakama allows in parameters.
func registerParamTypes() {
	for _, v := range []any{map[string]any{}, []any{}, []runtime.Presence{}, &gonk.Presence{},
		&player{}, entries{}, &entry{}, []*api.User{}, []*api.Account{}, []*api.Friend{}} {
		gob.Register(v)
	}
}

func (g game) Loading() bool { return !g.loaded.Load() }

func (g game) MatchParams(handler string, params map[string]any) (string, error) {
	if g.newMatch(handler) != nil {
		var b bytes.Buffer
		if err := gob.NewEncoder(&b).Encode(params); err != nil {
			g.env.Load().Host.Log.Warn("a match's parameters cannot be encoded", "error", err)
			return "", runtime.ErrCannotEncodeParams
		}
		return gobPrefix + base64.StdEncoding.EncodeToString(b.Bytes()), nil
	}
	// Waiting for a script's handler would deadlock, because scripts load after InitModule.
	if check := g.env.Load().Host.CheckMatch; g.Loading() && check != nil {
		if err := check(handler); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(maps.Collect(maps.All(params)))
	if err != nil {
		return "", runtime.ErrCannotEncodeParams
	}
	return string(text), nil
}

func paramsOf(encoded []byte) (params map[string]any, err error) {
	params = make(map[string]any)
	if data, is := bytes.CutPrefix(encoded, []byte(gobPrefix)); is {
		in := base64.NewDecoder(base64.StdEncoding, bytes.NewReader(data))
		err = gob.NewDecoder(in).Decode(&params)
	} else if len(encoded) > 0 {
		in := json.NewDecoder(bytes.NewReader(encoded))
		in.UseNumber()
		if err = in.Decode(&params); err == nil {
			convertNumbers(params)
		}
	}
	return params, err
}

// convertNumbers makes whole numbers int64 and others float64, as Nakama does for scripts' values.
func convertNumbers(v any) any {
	switch v := v.(type) {
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		}
		f, _ := v.Float64() // too large a number becomes infinite
		return f
	case []any:
		for i := range v {
			v[i] = convertNumbers(v[i])
		}
	case map[string]any:
		for name := range v {
			v[name] = convertNumbers(v[name])
		}
	}
	return v
}
