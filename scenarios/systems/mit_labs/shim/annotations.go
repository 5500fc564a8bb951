package tester

import (
	"fmt"
	"time"
)

// Annotate adds a line to the trace of the run.
func Annotate(tag, description, details string) { fmt.Println(tag+":", description, details) }

// AnnotateInterval does the same.
func AnnotateInterval(tag string, _ int64, description, details string) {
	Annotate(tag, description, details)
}

// AnnotateContinuous does the same.
func AnnotateContinuous(tag, description, details string) { Annotate(tag, description, details) }

// AnnotateContinuousEnd does nothing.
func AnnotateContinuousEnd(string) {}

// GetAnnotateTimestamp is for AnnotateInterval.
func GetAnnotateTimestamp() int64 { return time.Now().UnixNano() }

// GetAnnotatorTimestamp is what a server calls instead since 2026.
func GetAnnotatorTimestamp() int64 { return GetAnnotateTimestamp() }

// PostAnnotatorInfoInterval adds a line to the trace.
func PostAnnotatorInfoInterval(_ int64, description, details string) {
	Annotate("info", description, details)
}
