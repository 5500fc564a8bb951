"""What a release has promised: how it is recorded, and how a later build is checked against it."""
