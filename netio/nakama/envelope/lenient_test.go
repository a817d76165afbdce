package envelope

import (
	"reflect"
	"testing"
)

func TestOtherSpellings(t *testing.T) {
	for text, want := range map[string]message{
		`{"party_create":{"max_size":4.0},"ping":null}`: &partyCreate{Size: 4},
		`{"party_create":{"max_size":4.5}}`:             nil,
		`{"party_create":{"max_size":"NaN"}}`:           nil,
		`{"party_data_send":{"op_code":"1e1","data":"-_8"}}`: &partyData{
			OpCode: 10, Data: []byte{0xfb, 0xff}},
		`{"match_data_send":{"op_code":"9007199254740993","data":"YQ"}}`: &dataMessage{
			OpCode: 1<<53 + 1, Data: []byte("a")},
		`{"matchmaker_add":{"count_multiple":"2","numeric_properties":{"a":"1.5"}}}`: &ticketAdd{
			Multiple: new(2), Numbers: map[string]float64{"a": 1.5}},
		`{"matchJoin":{"metadata":{"teamName":"red"},"matchId":"x"}}`: &matchJoin{
			ID: "x", Metadata: map[string]string{"teamName": "red"}},
	} {
		e, err := JSON.open([]byte(text))
		if got, refusal := JSON.read(&e); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v, %v", text, got, refusal, err)
		}
	}
}
