"""Prints the fields of JSON, JSON lines or XML, with their types."""

import json
import sys
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree


def fields(path: str, value: object) -> Iterator[str]:
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from fields(f"{path}.{name}", inner)
    elif isinstance(value, list):
        for inner in value:
            yield from fields(path + "[]", inner)
    else:
        yield f"{path} {type(value).__name__.replace('float', 'int')}"


def elements(path: str, element: ElementTree.Element) -> Iterator[str]:
    path += "/" + element.tag + (f"[{element.get('name')}]" if element.tag == "property" else "")
    yield from (f"{path}@{name}" for name in ["", *element.attrib])
    for child in element:
        yield from elements(path, child)


def shape(text: str) -> Iterator[str]:
    if text.startswith("<"):
        return elements("", ElementTree.fromstring(text))
    try:
        return fields("", json.loads(text))
    except ValueError:
        return fields("", [json.loads(line) for line in text.splitlines()])


if __name__ == "__main__":
    print("\n".join("has " + each for each in sorted(set(shape(Path(sys.argv[1]).read_text())))))
