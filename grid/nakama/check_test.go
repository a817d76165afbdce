package nakama

import (
	"reflect"
	"strings"
	"testing"
)

type withField[T any] struct {
	Value T `json:"value"`
}

func handlerOf[Q, R any]() Handler { return Handle(func(*Call, *Q) (r R, err error) { return r, nil }) }

func TestCheckMethods(t *testing.T) {
	first := Method{Name: "First", Route: "GET /v2/a/{token}", Body: "*",
		Handler: handlerOf[tokenCredential, Empty]()}
	valid := Method{Name: "Second", Route: "GET /v2/b", Handler: handlerOf[withField[JSON], Empty]()}
	if err := checkMethods([]Method{first, valid}); err != nil {
		t.Fatal(err)
	}
	type nested = withField[[]withField[uint32]]
	for want, change := range map[string]func(*Method){
		`Name "FIRST" is already used`:      func(m *Method) { m.Name = "FIRST" },
		`{value}" is already used by First`: func(m *Method) { m.Aliases = []string{"GET /v2/a/{value}"} },
		"must have a verb":                  func(m *Method) { m.Route = "/v2/b" },
		"a path under /v2/":                 func(m *Method) { m.Route = "GET /v3/b" },
		"wildcard {other} must":             func(m *Method) { m.Route = "GET /v2/b/{other}" },
		`Body "other" must`:                 func(m *Method) { m.Body = "other" },
		`Body "value" must`:                 func(m *Method) { m.Body = "value" },
		"set Name and Handler":              func(m *Method) { m.Handler = Handler{} },
		"unsupported type int32":            func(m *Method) { m.Handler = handlerOf[withField[int32], Empty]() },
		"reply.Value.Value has":             func(m *Method) { m.Handler = handlerOf[Empty, nested]() },
		"cannot be a query parameter":       func(m *Method) { m.Handler = handlerOf[idCredential, Empty]() },
		"request.N must":                    func(m *Method) { m.Handler = handlerOf[struct{ N int }, Empty]() },
	} {
		m := valid
		change(&m)
		err := checkMethods([]Method{first, m})
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), m.Name) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestHiddenFieldIsNotDecoded(t *testing.T) {
	var q struct {
		Hidden string `json:"-"`
	}
	err := DecodeJSON([]byte(`{"-":"a","Hidden":"b"}`), FieldsOf(reflect.TypeOf(q)), reflect.ValueOf(&q).Elem())
	if err != nil || q.Hidden != "" {
		t.Errorf("got %+v, %v", q, err)
	}
}
