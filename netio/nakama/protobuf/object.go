package protobuf

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
)

// objectDepthMax limits the nested messages of a Struct. Each level of JSON takes up to three.
const objectDepthMax = 100

// appendObject appends the fields of a Struct. The object must have come from JSON or readObject.
func appendObject(b []byte, object map[string]any) []byte {
	message, _ := structpb.NewStruct(object) // it accepts all values of JSON
	b, _ = proto.MarshalOptions{Deterministic: true}.MarshalAppend(b, message)
	return b
}

func readObject(b []byte, to *map[string]any) error {
	var message structpb.Struct
	err := proto.UnmarshalOptions{RecursionLimit: objectDepthMax}.Unmarshal(b, &message)
	if err != nil {
		return err
	}
	*to = message.AsMap()
	return nil
}
