package nakama

import (
	"reflect"
	"strings"
	"testing"
)

func TestNonStringVariableIsLocated(t *testing.T) {
	v := reflect.ValueOf(new(idCredential)).Elem()
	err := DecodeJSON([]byte("{\n"+`"vars":{"é":"","b":3}}`), FieldsOf(v.Type()), v)
	if err == nil || !strings.HasSuffix(err.Error(), "proto: (line 2:20): invalid value for string field value: 3") {
		t.Errorf("got %v", err)
	}
}
