package nk

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
)

// Definition holds the fields of a match handler that show whether defineMatch has made it.
type Definition struct {
	Fields  Value // the game's definition, or nil
	Loop    Value // the handler's callback for ticks
	OwnLoop Value // the one that defineMatch has set
	Names   DefinitionNames
}

// DefinitionNames has a language's names for the options of a definition.
type DefinitionNames struct{ EmptySeconds, MatchBy, MaxSpectators, OnDeploy string }

// Rules adds the rules that follow from the definition.
func (d Definition) Rules(r authoritative.Rules) (authoritative.Rules, error) {
	if d.Fields.Kind != KindTable {
		return r, nil
	}
	field := d.Fields.Table.Field
	// A game's own wrapper may count ticks, or leave out inputs and so change their indexes.
	isWrapped := d.Loop.Native != d.OwnLoop.Native
	r.Defined = true
	r.Answers = !isWrapped
	r.Sleeps = !isWrapped && field("tick").Kind == KindNil
	r.Durable = field("durable").Truthy
	r.Ends = field("ended").Kind != KindNil
	err := cmp.Or(d.readEmptyTime(&r), d.readMatchBy(&r), d.readSpectators(&r), d.readOnDeploy(&r))
	return r, err
}

func (d Definition) readEmptyTime(r *authoritative.Rules) error {
	v := d.Fields.Table.Field(d.Names.EmptySeconds)
	if v.Kind == KindNil {
		return nil
	}
	isValid := v.Kind == KindNumber && v.Number >= 0 // false for NaN
	if !isValid {
		return fmt.Errorf("%s must be a number of seconds, at least 0", d.Names.EmptySeconds)
	}
	r.HasEmptyTime = true
	r.EmptyTime = authoritative.Forever
	if v.Number < authoritative.Forever.Seconds() {
		r.EmptyTime = time.Duration(v.Number * float64(time.Second))
	}
	return nil
}

func (d Definition) readMatchBy(r *authoritative.Rules) error {
	v := d.Fields.Table.Field(d.Names.MatchBy)
	if v.Kind == KindNil {
		return nil
	}
	if v.Kind != KindTable || v.Table.Len() == 0 {
		return fmt.Errorf("%s must be a list of the names of options", d.Names.MatchBy)
	}
	for i := range v.Table.Len() {
		r.MatchBy = append(r.MatchBy, "")
		if name := v.Table.Index(i); name.Kind == KindString {
			r.MatchBy[i] = name.Text()
		}
	}
	return CheckMatchBy(d.Names.MatchBy, r.MatchBy)
}

// CheckMatchBy validates the field of a definition that names the options which select a match.
func CheckMatchBy(field string, names []string) error {
	if len(names) > authoritative.MatchByMax || slices.Contains(names, "") {
		return fmt.Errorf("%s must be a list of up to %d names of options", field,
			authoritative.MatchByMax)
	}
	return nil
}

func (d Definition) readSpectators(r *authoritative.Rules) (err error) {
	name := d.Names.MaxSpectators
	v := d.Fields.Table.Field(name)
	r.MaxSpectators, err = WholeNumber(name, v, 0, authoritative.SpectatorsMax)
	return err
}

func (d Definition) readOnDeploy(r *authoritative.Rules) error {
	v := d.Fields.Table.Field(d.Names.OnDeploy)
	r.TakesDeploys = v.Kind == KindString && v.Text() == "restore"
	if v.Kind != KindNil && !r.TakesDeploys {
		return fmt.Errorf(`%s must be "restore", or be left out`, d.Names.OnDeploy)
	}
	return nil
}

// WholeNumber validates an optional field of a match handler. It returns 0 if the field is missing.
func WholeNumber(field string, v Value, least, most int) (int, error) {
	if v.Kind == KindNil {
		return 0, nil
	}
	n := int(v.Number)
	if v.Kind != KindNumber || float64(n) != v.Number || n < least || n > most {
		return 0, fmt.Errorf("%s must be a whole number from %d to %d", field, least, most)
	}
	return n, nil
}
