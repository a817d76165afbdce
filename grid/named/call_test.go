package named_test

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid/named"
)

func TestCallAndAnswer(t *testing.T) {
	message, _ := named.EncodeJSON("hit", []byte(`{"hand":1}`))
	data := named.Call{Caller: "tab", Number: 3, Oldest: 2}.Encode(message)
	call, err := named.ParseCall(data)
	if err != nil || call.Caller != "tab" || call.Number != 3 || call.Oldest != 2 {
		t.Fatalf("got %+v, %v", call, err)
	}
	if m, err := named.ParseInput(named.OpCall, data); string(m.AppendJSON(nil)) != `["hit",{"hand":1}]` {
		t.Errorf("the message is %+v, %v", m, err)
	}
	a, err := named.ParseAnswer(call.Answer(named.Success(message)))
	if err != nil || a.Number != 3 || a.Error != "" || string(a.JSON()) != `{"hand":1}` {
		t.Errorf("the answer is %+v, %v", a, err)
	}
	a, err = named.ParseAnswer(call.Answer(named.Outcome{Error: "lost", Unknown: true}))
	if err != nil || a.Error != "lost" || !a.Unknown {
		t.Errorf("the failure is %+v, %v", a, err)
	}
	later, _ := named.ParseCall([]byte(`["tab",3,3,"hit",{"hand":1}]`))
	if later.Fingerprint() != call.Fingerprint() {
		t.Error("a repeated call has another fingerprint")
	}
}

func TestMalformedCalls(t *testing.T) {
	for _, text := range []string{``, `[]`, `["tab",1,1,"hit"]`, `["",1,1,"hit",0]`, `["tab",0,0,"hit",0]`,
		`["tab",1,2,"hit",0]`, `["tab",-1,1,"hit",0]`, `["tab",1e300,1,"hit",0]`, `["tab",1,1,"",0]`,
		`["a caller whose name is longer than a UUID",1,1,"hit",0]`} {
		if m, err := named.ParseInput(named.OpCall, []byte(text)); err == nil {
			t.Errorf("%s is the call %+v", text, m)
		}
	}
}

func FuzzCall(f *testing.F) {
	message, _ := named.EncodeJSON("hit", []byte(`[1,"a"]`))
	f.Add(named.Call{Caller: "tab", Number: 1, Oldest: 1}.Encode(message))
	f.Add([]byte(`["tab",2,1,"hit",null]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = named.ParseAnswer(data)
		_, _ = named.ParseInput(named.OpCall, data)
		call, err := named.ParseCall(data)
		if err != nil {
			return
		}
		answer := call.Answer(named.Failure(string(data)))
		if a, err := named.ParseAnswer(answer); !bytes.HasPrefix(answer, []byte("[")) && a.Number != call.Number {
			t.Errorf("the answer to %+v is %+v, %v", call, a, err)
		}
	})
}
