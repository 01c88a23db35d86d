package request

import (
	"reflect"
	"testing"
)

// An ErrorResponse is marshaled into the response, so an untagged field would reach every client.
func TestErrorResponse_EveryFieldSaysWhetherItIsSent(t *testing.T) {
	for field := range reflect.TypeFor[ErrorResponse]().Fields() {
		if field.IsExported() && field.Tag.Get("json") == "" {
			t.Errorf(`Problem.%s has no json tag, want its name in the response or "-"`, field.Name)
		}
	}
}
