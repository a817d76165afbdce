// Package protobuf encodes and decodes structs as proto3, using field numbers from struct tags. One
// type can thus serve both JSON and protobuf:
//
//	type score struct {
//		Player string  `json:"player" pb:"1"`
//		Best   int64   `json:"best,string" pb:"2"`
//		Team   *string `json:"team" pb:"3,value"`  // a google.protobuf.StringValue
//		Secret string  `json:"secret" pb:"-"`      // not in the protocol buffer
//	}
//
// # Types
//
//	string, bool, int…, uint…      the same; numbers are varints, without zigzag
//	float64, []byte                double, bytes
//	time.Time                      google.protobuf.Timestamp
//	structs, pointers to structs   messages; embedded structs are flattened
//	slices of structs and strings  repeated
//	map[string]any                 google.protobuf.Struct
//	map[string]…                   a map, sorted by key
//	the tag option "value"         a wrapper such as StringValue. A non-pointer field is
//	                               omitted whenever JSON omits it
//	the tag option "time"          google.protobuf.Timestamp, for a string in RFC 3339 form
//	a tag on an embedded struct    new numbers for its fields, by JSON name: `pb:"limit=2"`
//	any other tag option           the tag that numbers the nested message's fields:
//	                               `pb:"6,ack"` selects `ack:"4"`
//
// # Invariants
//
//	I1  Lengths are not trusted: decoding uses memory proportional to the input.
//	I2  Encoding is deterministic.
//	I3  Invalid UTF-8 is replaced when encoding and rejected when decoding.
//
// Unknown fields and fields with the wrong wire type are skipped. Groups are rejected.
//
// A Codec is safe for concurrent use, except for LimitLists.
package protobuf
