package main

import (
	"fmt"
	"go/ast"
	"slices"
	"strings"
)

// hookMethods returns the methods that register hooks for API calls. Each passes its function to
// the adapter for the function's shape, such as afterBoth.
func hookMethods(v interfaces) declarations {
	all := declarations{}
	initializer := v["Initializer"]
	for method, signature := range initializer {
		name, isBefore := strings.CutPrefix(method, "RegisterBefore")
		name, isAfter := strings.CutPrefix(name, "RegisterAfter")
		if !isBefore && !isAfter || name == "Rt" {
			continue
		}
		fn := hookOf(signature)
		adapter := adapterFor(isBefore, messagesOf(fn),
			messagesOf(hookOf(initializer["RegisterBefore"+name])))
		all[method] = fmt.Sprintf(
			"func (i *initializer) %s(fn func(%s) (%s)) error {\nreturn %s(i, %q, fn)\n}\n",
			method, typesOf(fn.Params), typesOf(fn.Results), adapter, name)
	}
	return all
}

func hookOf(register *ast.FuncType) *ast.FuncType {
	return register.Params.List[0].Type.(*ast.FuncType)
}

// messagesOf returns a hook's parameters after the context, the logger, the database and nk.
func messagesOf(hook *ast.FuncType) []variable { return variablesOf(hook.Params)[4:] }

func typesOf(list *ast.FieldList) string {
	var all []string
	for _, v := range variablesOf(list) {
		all = append(all, v.typ)
	}
	return strings.Join(all, ", ")
}

// wrappedRequests lists the messages that wrap a request of Throng's in the field "account".
var wrappedRequests = []string{"*api.LinkAppleRequest", "*api.LinkGoogleRequest"}

// adapterFor returns the adapter of a hook, given its messages and the before hook's.
func adapterFor(isBefore bool, messages, request []variable) string {
	isWrapped := len(request) > 0 && slices.Contains(wrappedRequests, request[0].typ)
	switch {
	case isBefore && isWrapped:
		return "beforeWrapped"
	case isBefore && len(messages) == 0:
		return "beforeEmpty"
	case isBefore:
		return "before"
	case isWrapped:
		return "afterWrapped"
	case len(messages) == 0:
		return "afterEmpty"
	case len(messages) == 2:
		return "afterBoth"
	case len(request) > 0 && request[0].typ == messages[0].typ:
		return "afterRequest"
	}
	return "afterReply"
}

// addedArguments holds the values that older bindings pass for parameters of the newest, as
// METHOD.PARAMETER. They keep the older behaviour.
var addedArguments = map[string]string{
	"AuthenticateApple.importEmail": "true", "LinkApple.importEmail": "false",
	"AuthenticateFacebook.importEmail": "true", "LinkFacebook.importEmail": "false",
	"AuthenticateGoogle.importEmail": "true", "LinkGoogle.importEmail": "false",
}

// moduleMethods returns the methods of nk.Module and noSatori. Each of nk.Module calls a method
// that has the parameters of the newest version.
func moduleMethods(v, newest interfaces) (declarations, error) {
	all := declarations{"noSatori": "type noSatori struct{}\n"}
	for name, signature := range v["NakamaModule"] {
		added, err := addedTo(name, signature, newest["NakamaModule"][name])
		if err != nil {
			return nil, err
		}
		all[name] = moduleMethod(name, signature, added)
	}
	for name, signature := range v["Satori"] {
		head, _, _ := declare(name, signature)
		all["noSatori."+name] = fmt.Sprintf(
			"func (noSatori) %s {\nerr = runtime.ErrSatoriConfigurationInvalid\nreturn\n}\n", head)
	}
	return all, nil
}

// addedTo returns the arguments for the parameters that the newest version has added to a method.
func addedTo(name string, signature, newest *ast.FuncType) (values []string, _ error) {
	if newest == nil {
		return nil, nil
	}
	old, all := variablesOf(signature.Params), variablesOf(newest.Params)
	sameType := func(a, b variable) bool { return a.typ == b.typ }
	if len(all) < len(old) || !slices.EqualFunc(old, all[:len(old)], sameType) {
		return nil, fmt.Errorf("%s has changed other than by a parameter at the end", name)
	}
	for _, p := range all[len(old):] {
		value, listed := addedArguments[name+"."+p.name]
		if !listed {
			return nil, fmt.Errorf("add %s.%s to addedArguments", name, p.name)
		}
		values = append(values, value)
	}
	return values, nil
}

func moduleMethod(name string, signature *ast.FuncType, added []string) string {
	head, args, results := declare(name, signature)
	ctx := "context.Background()"
	if len(args) > 0 && args[0] == "ctx" {
		ctx = "ctx"
		args = args[1:]
	}
	end := "new(error)"
	if n := len(results); n > 0 && results[n-1] == "err" {
		end = "&err"
		results = results[:n-1]
	}
	call := fmt.Sprintf("c.%s(%s)\n", strings.ToLower(name[:1])+name[1:],
		strings.Join(append(args, added...), ", "))
	if len(results) > 0 {
		call = strings.Join(results, ", ") + " = " + call
	}
	if signature.Results != nil {
		call += "return\n"
	}
	return fmt.Sprintf("// %s implements runtime.NakamaModule.\nfunc (m *Module) %s {\n"+
		"c := m.begin(%s)\ndefer c.end(%s)\n%s}\n", name, head, ctx, end, call)
}

// declare returns a method's declaration after the receiver, and the names that it gives the
// parameters and results.
func declare(method string, signature *ast.FuncType) (head string, args, results []string) {
	in, args := rename(signature.Params, "p", "context.Context", "ctx")
	out, results := rename(signature.Results, "r", "error", "err")
	return fmt.Sprintf("%s(%s) (%s)", method, in, out), args, results
}

// rename numbers a list's variables, except that one of a special type gets a special name.
func rename(list *ast.FieldList, prefix, specialType, specialName string) (string, []string) {
	var declared, names []string
	for i, v := range variablesOf(list) {
		name := fmt.Sprint(prefix, i)
		if v.typ == specialType {
			name = specialName
		}
		declared = append(declared, name+" "+v.typ)
		names = append(names, name)
	}
	return strings.Join(declared, ", "), names
}
