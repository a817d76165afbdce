package envelope

import (
	"bytes"
	"encoding/json"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// openJSON parses a JSON envelope. It scans the members by hand, because decoding into a map would
// dominate the cost.
func openJSON(b []byte) (e opened, err error) {
	if !json.Valid(b) {
		return e, errMalformed
	}
	if b = bytes.TrimSpace(b); b[0] != '{' {
		if b[0] == 'n' { // the envelope is JSON null
			return e, nil
		}
		return e, errMalformed
	}
	b = b[1:]
	cid := []byte("null")
	for {
		name, value := []byte(nil), []byte(nil)
		if name, b = jsonscan.Next(b); name == nil {
			e.cid, err = jsonscan.Text(cid)
			return e, err
		}
		value, b = jsonscan.Next(b)
		text, _ := jsonscan.Text(name) // names are always strings
		if text == "cid" {
			cid = value
			continue
		}
		if string(value) == "null" { // some serializers write unset messages as null
			continue
		}
		e.name, e.body = text, value
		e.pong = e.pong || text == "pong"
		e.count++
	}
}

// appendJSON appends an envelope.
func appendJSON(b []byte, envelope any) []byte {
	text := bytes.NewBuffer(b)
	if json.NewEncoder(text).Encode(envelope) != nil {
		return b // unreachable: every envelope type can be encoded
	}
	return text.Bytes()[:text.Len()-1] // drop the newline
}
