// Apilines prints the API of the package in a directory, with one line for each thing that a program
// may rely on. docs/reference/compatibility.md says how the lines of two commits are compared.
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: apilines DIRECTORY")
	}
	pkg, err := load(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var lines []string
	for _, name := range pkg.Scope().Names() {
		if token.IsExported(name) {
			lines = append(lines, describe(pkg.Scope().Lookup(name))...)
		}
	}
	for _, line := range lines {
		if strings.Contains(line, "invalid type") {
			log.Fatalf("%s: the API may only use types of the standard library", line)
		}
		fmt.Println(line)
	}
}

// standardLibrary leaves other imports out, so that the modules of a release need not be compiled.
type standardLibrary struct{ types.Importer }

func (s standardLibrary) Import(path string) (*types.Package, error) {
	if strings.Contains(path, ".") {
		return nil, errors.ErrUnsupported
	}
	return s.Importer.Import(path)
}

func load(directory string) (*types.Package, error) {
	found, err := build.ImportDir(directory, 0)
	if err != nil {
		return nil, err
	}
	positions := token.NewFileSet()
	var files []*ast.File
	for _, name := range found.GoFiles {
		file, err := parser.ParseFile(positions, filepath.Join(directory, name), nil, 0)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	// The missing imports cause errors. One that touches the API shows as an invalid type.
	config := types.Config{Importer: standardLibrary{importer.Default()}, IgnoreFuncBodies: true, Error: func(error) {}}
	pkg, _ := config.Check(found.Name, positions, files, nil)
	return pkg, nil
}

func describe(object types.Object) []string {
	switch object := object.(type) {
	case *types.Const:
		return []string{fmt.Sprintf("const %s %s = %s", object.Name(), object.Type(), object.Val().ExactString())}
	case *types.Func:
		return []string{"func " + object.Name() + signature(object.Signature())}
	case *types.TypeName:
		if named, ok := object.Type().(*types.Named); ok {
			return describeType(named)
		}
	}
	return []string{object.String()}
}

func describeType(named *types.Named) []string {
	name := "type " + named.Obj().Name() + typeParameters(named.TypeParams())
	lines := []string{name}
	switch underlying := named.Underlying().(type) {
	case *types.Struct:
		var exported []string
		for field := range underlying.Fields() {
			if field.Exported() {
				exported = append(exported, field.Name())
				lines = append(lines, fmt.Sprintf("%s field %s %s", name, field.Name(), field.Type()))
			}
		}
		// If all fields are exported, a literal can list them without names, so none may come or move.
		if len(exported) > 0 && len(exported) == underlying.NumFields() {
			lines = append(lines, fmt.Sprintf("%s literal {%s}", name, strings.Join(exported, ", ")))
		}
	case *types.Interface:
		// Programs can implement an interface whose methods are all exported, so it must not grow.
		if !slices.ContainsFunc(slices.Collect(underlying.Methods()), func(method *types.Func) bool { return !method.Exported() }) {
			lines = append(lines, fmt.Sprintf("%s has %d methods", name, underlying.NumMethods()))
		}
	default:
		lines = append(lines, fmt.Sprintf("%s is %s", name, underlying))
	}
	ofValue, ofPointer := types.NewMethodSet(named), types.NewMethodSet(types.NewPointer(named))
	// A type with methods on its pointer is used through that pointer, which is always comparable.
	if ofPointer.Len() <= ofValue.Len() && types.Comparable(named) {
		lines = append(lines, name+" is comparable")
	}
	for kind, methods := range map[string]*types.MethodSet{"method": ofValue, "pointer method": ofPointer} {
		for selection := range methods.Methods() {
			method := selection.Obj().(*types.Func)
			if method.Exported() && (methods == ofValue || ofValue.Lookup(nil, method.Name()) == nil) {
				lines = append(lines, fmt.Sprintf("%s %s %s%s", name, kind, method.Name(), signature(method.Signature())))
			}
		}
	}
	slices.Sort(lines)
	return lines
}

// signature leaves out the names of parameters and results, on which no caller depends.
func signature(s *types.Signature) string {
	unnamed := func(tuple *types.Tuple) *types.Tuple {
		var all []*types.Var
		for each := range tuple.Variables() {
			all = append(all, types.NewParam(token.NoPos, nil, "", each.Type()))
		}
		return types.NewTuple(all...)
	}
	plain := types.NewSignatureType(nil, nil, nil, unnamed(s.Params()), unnamed(s.Results()), s.Variadic())
	return typeParameters(s.TypeParams()) + strings.TrimPrefix(plain.String(), "func")
}

func typeParameters(list *types.TypeParamList) (text string) {
	for each := range list.TypeParams() {
		text += fmt.Sprintf("[%s %s]", each, each.Constraint())
	}
	return text
}
