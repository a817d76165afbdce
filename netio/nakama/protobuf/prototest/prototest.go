// Package prototest checks package protobuf against Google's library, using messages that a test
// describes in a table.
package prototest

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/timestamppb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Messages holds the message types parsed by Describe.
type Messages struct{ file protoreflect.FileDescriptor }

type (
	fieldProto   = descriptorpb.FieldDescriptorProto
	messageProto = descriptorpb.DescriptorProto
)

var scalars = map[string]descriptorpb.FieldDescriptorProto_Type{
	"":       descriptorpb.FieldDescriptorProto_TYPE_STRING,
	"string": descriptorpb.FieldDescriptorProto_TYPE_STRING,
	"bytes":  descriptorpb.FieldDescriptorProto_TYPE_BYTES,
	"bool":   descriptorpb.FieldDescriptorProto_TYPE_BOOL,
	"int32":  descriptorpb.FieldDescriptorProto_TYPE_INT32,
	"uint32": descriptorpb.FieldDescriptorProto_TYPE_UINT32,
	"int64":  descriptorpb.FieldDescriptorProto_TYPE_INT64,
	"double": descriptorpb.FieldDescriptorProto_TYPE_DOUBLE,
}

// Describe parses a table. Each line is a message name followed by fields written as
// number:name:type. The default type is string, * means repeated, and map[T] has string keys.
// Indented lines continue a message, and # starts a comment.
func Describe(table string) (Messages, error) {
	file := &descriptorpb.FileDescriptorProto{Name: new("table.proto"), Syntax: new("proto3"),
		Dependency: []string{wrapperspb.File_google_protobuf_wrappers_proto.Path(),
			timestamppb.File_google_protobuf_timestamp_proto.Path(),
			structpb.File_google_protobuf_struct_proto.Path()}}
	for line := range strings.Lines(table) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		if line[0] != ' ' {
			file.MessageType = append(file.MessageType, &messageProto{Name: &words[0]})
			words = words[1:]
		}
		m := file.MessageType[len(file.MessageType)-1]
		for _, word := range words {
			if err := describe(m, word); err != nil {
				return Messages{}, err
			}
		}
	}
	d, err := protodesc.NewFile(file, protoregistry.GlobalFiles)
	return Messages{d}, err
}

// describe adds a field to a message.
func describe(m *messageProto, word string) error {
	parts := append(strings.Split(word, ":"), "")
	number := int32(0)
	if _, err := fmt.Sscan(parts[0], &number); err != nil || len(parts) < 3 {
		return fmt.Errorf("%s: the field %q is not number:name:type: %w", *m.Name, word, err)
	}
	kind, several := strings.CutPrefix(parts[2], "*")
	if element, is := strings.CutPrefix(kind, "map["); is {
		entry := entryName(parts[1])
		value := field(2, "value", strings.TrimSuffix(element, "]"))
		m.NestedType = append(m.NestedType, &messageProto{Name: &entry,
			Field:   []*fieldProto{field(1, "key", ""), value},
			Options: &descriptorpb.MessageOptions{MapEntry: new(true)}})
		kind, several = *m.Name+"."+entry, true
	}
	f := field(number, parts[1], kind)
	if several {
		f.Label = descriptorpb.FieldDescriptorProto_LABEL_REPEATED.Enum()
	}
	m.Field = append(m.Field, f)
	return nil
}

// entryName returns the name that protobuf requires for a map's entry type, such as
// ScoresByNameEntry for scores_by_name.
func entryName(field string) (name string) {
	for word := range strings.SplitSeq(field, "_") {
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	return name + "Entry"
}

func field(number int32, name, kind string) *fieldProto {
	f := &fieldProto{Number: &number, Name: &name,
		Label: descriptorpb.FieldDescriptorProto_LABEL_OPTIONAL.Enum()}
	if scalar, is := scalars[kind]; is {
		f.Type = scalar.Enum()
		return f
	}
	if strings.HasSuffix(kind, "Value") || kind == "Timestamp" || kind == "Struct" {
		kind = "google.protobuf." + kind
	}
	f.Type, f.TypeName = descriptorpb.FieldDescriptorProto_TYPE_MESSAGE.Enum(), new("."+kind)
	return f
}

// new returns an empty message of the named type.
func (m Messages) new(name string) (*dynamicpb.Message, error) {
	d := m.file.Messages().ByName(protoreflect.Name(name))
	if d == nil {
		return nil, fmt.Errorf("the table has no message %s", name)
	}
	return dynamicpb.NewMessage(d), nil
}

// Fields returns the field names of a nested message, given the outer message and the field that
// holds it.
func (m Messages) Fields(of, name string) (names []string) {
	outer := m.file.Messages().ByName(protoreflect.Name(of))
	fields := outer.Fields().ByName(protoreflect.Name(name)).Message().Fields()
	for i := range fields.Len() {
		names = append(names, string(fields.Get(i).Name()))
	}
	return names
}

// JSON converts the named message from protobuf to JSON. Unknown fields are an error.
func (m Messages) JSON(name string, b []byte) ([]byte, error) {
	d, err := m.new(name)
	if err == nil {
		err = proto.Unmarshal(b, d)
	}
	if err != nil {
		return nil, err
	}
	text, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(d)
	if unknown := d.GetUnknown(); len(unknown) > 0 {
		err = fmt.Errorf("%s has no such field: %x", name, unknown)
	}
	return text, err
}

// Bytes converts the named message from JSON to protobuf, ignoring unknown fields.
func (m Messages) Bytes(name string, text []byte) ([]byte, error) {
	d, err := m.new(name)
	if err == nil {
		err = protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(text, d)
	}
	if err != nil {
		return nil, err
	}
	return proto.Marshal(d)
}
