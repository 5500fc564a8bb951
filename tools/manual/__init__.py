"""What tools/readme and tools/reference know about the manual."""
