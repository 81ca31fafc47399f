import unittest

from field_reference import FieldReference

PORT = {"type": ["integer", "null"], "description": "TCP\nport.\n\nDefault: `22`\nExample: `2222`"}
SCHEMA = {
    "title": "Cluster",
    "required": ["hosts"],
    "properties": {"hosts": {"type": "array", "items": {"$ref": "#/$defs/Host"}, "description": "Hosts."}},
    "$defs": {"Host": {"type": "object", "properties": {"port": PORT}}},
}
PAGE = "# Top\n<!-- fields: . -->\nstale\n<!-- end -->\n"


class FieldReferenceTest(unittest.TestCase):
    def test_nested_fields_replace_the_old_table(self):
        page = FieldReference(SCHEMA).render(PAGE)
        self.assertIn("| `hosts[].port` | integer | `22` | TCP port. | `2222` |", page)
        self.assertNotIn("stale", page)
        self.assertEqual(FieldReference(SCHEMA).render(page), page)

    def test_type_with_its_own_table_is_linked(self):
        page = FieldReference(SCHEMA).render(PAGE + "## `hosts`\n<!-- fields: hosts[] -->\n<!-- end -->\n")
        self.assertIn("| list ([object](#hosts)) | required |", page)
        self.assertEqual(page.count("hosts[].port"), 1)

    def test_missing_and_obsolete_translations_are_reported(self):
        text = {"text": "说明"}
        for host, count in [({"port": text}, 0), ({}, 1), ({"port": {"text": ""}}, 1), ({"port": text, "old": text}, 1)]:
            reference = FieldReference(SCHEMA, {"Cluster": {"hosts": text}, "Host": host})
            reference.render(PAGE)
            self.assertEqual(len(reference.problems), count, host)
