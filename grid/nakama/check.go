package nakama

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

func mustBeValid(methods []Method) []Method {
	if err := checkMethods(methods); err != nil {
		panic(err)
	}
	return methods
}

// checkMethods validates the method table. Its error lists every method that a transport or hook
// would be unable to serve.
func checkMethods(methods []Method) error {
	c := checker{owners: make(map[string]string)}
	for _, c.Method = range methods {
		if c.Name == "" || c.Handle == nil {
			c.failf("route %q is incomplete: set Name and Handler", c.Route)
			continue
		}
		c.claim("Name", c.Name, strings.ToLower(c.Name)) // hook names ignore case
		for _, route := range append([]string{c.Route}, c.Aliases...) {
			c.claim("route", route, NormalizeRoute(route))
			c.checkRoute(route)
		}
		if t := c.fieldType(c.Body); c.Body != "" && c.Body != "*" &&
			(t == nil || t.Kind() != reflect.Struct) {
			c.failf(`Body %q must be "*" or the json name of a struct field`, c.Body)
		}
		c.checkStruct("request", c.Request, isRequestType)
		if c.Reply.Kind() == reflect.Pointer {
			c.Reply = c.Reply.Elem()
		}
		c.checkStruct("reply", c.Reply, isReplyType)
	}
	return errors.Join(c.errs...)
}

// NormalizeRoute replaces wildcard names with their positions, so that routes that differ only in
// those names compare equal. For example, /v2/group/{id} becomes /v2/group/{p3}.
func NormalizeRoute(route string) string {
	segments := strings.Split(route, "/")
	for i, segment := range segments {
		if isWildcard(segment) {
			segments[i] = "{p" + strconv.Itoa(i) + "}"
		}
	}
	return strings.Join(segments, "/")
}

func isWildcard(segment string) bool { return strings.HasPrefix(segment, "{") && segment != "{$}" }

type checker struct {
	Method                   // the method being checked
	owners map[string]string // maps each name and route to the method that uses it
	errs   []error
}

func (c *checker) failf(format string, args ...any) {
	c.errs = append(c.errs, fmt.Errorf("API method %s: %s", c.Name, fmt.Sprintf(format, args...)))
}

// claim reserves a name or route for the current API method, and records an error if another method
// already uses it. The value argument is that name or route, and key is its normalized form.
func (c *checker) claim(kind, value, key string) {
	if owner, taken := c.owners[kind+key]; taken {
		c.failf("%s %q is already used by %s: choose another", kind, value, owner)
	}
	c.owners[kind+key] = c.Name
}

// fieldType returns the type of the named request field, or nil if there is none.
func (c *checker) fieldType(name string) reflect.Type {
	for _, f := range c.Fields {
		if f.Name == name {
			return f.Type
		}
	}
	return nil
}

func (c *checker) checkRoute(route string) {
	verb, path, _ := strings.Cut(route, " ")
	if !slices.Contains([]string{"GET", "POST", "PUT", "PATCH", "DELETE"}, verb) ||
		!strings.HasPrefix(path, "/v2/") {
		c.failf(`route %q must have a verb and a path under /v2/, as in "GET /v2/friend"`, route)
	}
	for segment := range strings.SplitSeq(path, "/") {
		t := c.fieldType(strings.Trim(segment, "{}"))
		if isWildcard(segment) && (t == nil || !isScalar(t)) {
			c.failf("wildcard %s must be the json name of a string, bool or integer field", segment)
		}
	}
	for _, f := range c.Fields {
		kind := elementOf(f.Type).Kind()
		if c.Body != "*" && c.Body != f.Name && (kind == reflect.Map || kind == reflect.Struct) {
			c.failf("field %s (%v) cannot be a query parameter: put it in the Body", f.Name, f.Type)
		}
	}
}

// checkStruct checks the tags and types of a message's fields, including nested ones.
func (c *checker) checkStruct(path string, t reflect.Type, supported func(reflect.Type) bool) {
	if t.Kind() != reflect.Struct {
		c.failf("%s has type %v: use a struct", path, t)
		return
	}
	for _, f := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch at := path + "." + f.Name; {
		case f.Anonymous && (name != "" || f.Type.Kind() != reflect.Struct):
			c.failf("%s must have a field name: only untagged structs can be embedded", at)
		case f.Anonymous, name == "-", name == "" && !f.IsExported():
		case name == "" || !f.IsExported():
			c.failf(`%s must be exported and have a json name, or be tagged json:"-"`, at)
		case !supported(f.Type):
			c.failf("%s has the unsupported type %v: use int, int64, string or another type "+
				"listed in go doc ./grid/nakama", at, f.Type)
		case elementOf(f.Type).Kind() == reflect.Struct:
			c.checkStruct(at, elementOf(f.Type), supported)
		}
	}
}

// elementOf strips pointers and slices from a type.
func elementOf(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t
}

func isScalar(t reflect.Type) bool {
	switch zero := reflect.Zero(t); zero.Interface().(type) {
	case string, *string, bool, *bool, int, *int, int64, *int64, JSON:
		return true
	case Enum:
		return zero.CanInt()
	}
	return false
}

func isRequestType(t reflect.Type) bool {
	switch reflect.Zero(t).Interface().(type) {
	case []string, map[string]string, Object:
		return true
	}
	return isScalar(t) || FieldsOf(t) != nil
}

func isReplyType(t reflect.Type) bool {
	t = elementOf(t)
	return t == reflect.TypeFor[float64]() || t == reflect.TypeFor[time.Time]() || isRequestType(t)
}
