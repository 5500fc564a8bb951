"""The fields of scenario files, cluster files and plans, as their .proto files declare them."""

import dataclasses
import re
from collections.abc import Iterator
from pathlib import Path

from promises.build import need

ROOTS = {"scenario": ("scenario.proto", "Scenario"), "cluster": ("deployment.proto", "Deployment"),
         "plan": ("bench.proto", "Plan")}
TOKEN = re.compile(r"(message|enum|oneof)\s+(\w+)\s*\{|\}|"
                   r"(?:(optional|repeated)\s+)?(?:([\w.]+)\s+)?(\w+)\s*=\s*-?\d+\s*;")


@dataclasses.dataclass
class Type:
    """A message with its fields (label and type, by name), or an enum with its values."""
    name: str  # with those of the messages around it
    is_enum: bool
    members: dict[str, tuple[str, str]] = dataclasses.field(default_factory=dict)


def read_types(text: str) -> Iterator[Type]:
    text = re.sub(r'"(?:[^"\\\n]|\\.)*"|//.*', "", text)
    text = re.sub(r"\[[^;]*\]\s*;", ";", text)  # the rules of a field
    open_types: list[Type | None] = []  # None: a oneof
    for token in TOKEN.finditer(text):
        around = [found for found in open_types if found]
        if token[1] == "oneof":
            open_types.append(None)
        elif token[1]:
            name = f"{around[-1].name}.{token[2]}" if around else token[2]
            open_types.append(Type(name, is_enum=token[1] == "enum"))
        elif token[0] == "}":
            closed = open_types.pop() if open_types else None
            if closed:
                yield closed
        elif around:
            around[-1].members[token[5]] = (token[3] or "", token[4] or "")


def read_with_imports(name: str, files: dict[str, Path], types: dict[str, Type]) -> None:
    text = files[name].read_text()
    for imported in re.findall(r'^import "(.*)";', text, re.MULTILINE):
        if Path(imported).name in files:
            read_with_imports(Path(imported).name, files, types)
    types.update({found.name: found for found in read_types(text)})


def resolve(name: str, scope: str, types: dict[str, Type]) -> Type | None:
    name = re.sub(r"^(?:[a-z_]*\.)+", "", name)  # without its package
    parts = scope.split(".")
    candidates = (".".join([*parts[:length], name]) for length in range(len(parts), -1, -1))
    return next((types[candidate] for candidate in candidates if candidate in types), None)


def fields_of(message: Type, path: str, types: dict[str, Type],
              above: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    for name, (label, type_name) in message.members.items():
        inner = resolve(type_name, message.name, types)
        if label == "repeated":
            yield f"{path}{name} repeats", "yes"
        if inner is None:
            yield path + name, "number" if "int" in type_name else type_name
        elif inner.is_enum:
            yield from ((f"{path}{name}: {value}", "value") for value in inner.members)
        else:
            yield path + name, "block"
            if inner.name not in above:
                yield from fields_of(inner, f"{path}{name}.", types, (*above, inner.name))


def schema_facts(source: Path) -> dict[str, str]:
    """By their paths, so messages may be renamed and moved."""
    files = {path.name: path for folder in ("core", "scenarios", "bench", "tools")
             for path in (source / folder).rglob("*.proto")}
    facts: dict[str, str] = {}
    for kind, (file, root) in ROOTS.items():
        types: dict[str, Type] = {}
        read_with_imports(file, files, types)
        need(root in types, f"{file} has no message {root}")
        facts.update(fields_of(types[root], f"{kind} field ", types, (root,)))
    return facts
