//! The alerts' entries in the manual's runbook, as plain text.

use messages::Texts;

const ENGLISH: &str = include_str!("../../../docs/runbook.md");
const CHINESE: &str = include_str!("../../../docs/zh-CN/runbook.md");
/// The procedure in the troubleshooting page that follows this heading, in each language.
const QUORUM_LOSS: [(&str, &str); 2] = [
    (include_str!("../../../docs/recover/troubleshooting.md"), "\n## Recover from permanent quorum loss\n"),
    (include_str!("../../../docs/zh-CN/recover/troubleshooting.md"), "\n## 从多数派永久丢失中恢复\n"),
];

/// The anchor of an alert's entry. All services share their entries, so the `_NAME_` part is omitted.
pub fn anchor(alert: &str) -> String {
    let mut parts = alert.split('_');
    let (first, last) = (parts.next().unwrap_or_default(), parts.next_back().unwrap_or_default());
    format!("{first}{last}").to_lowercase()
}

/// The entry of an alert, without its heading. Backticks mark commands, and an empty line separates paragraphs.
pub fn entry(alert: &str, texts: &Texts) -> Option<String> {
    let (page, directory) = if texts.is_english() { (ENGLISH, "docs") } else { (CHINESE, "docs/zh-CN") };
    let (_, rest) = page.split_once(&format!("<a id=\"{}\">", anchor(alert)))?;
    let (_, section) = rest.split_once("\n### ")?;
    let blocks = section.split("\n\n").skip(1).take_while(|block| !block.starts_with(['#', '<']));
    let paragraphs = blocks.filter(|block| !is_list_of_alerts(block)).filter_map(|block| {
        let text = if block.starts_with('|') { table_row(block, alert)? } else { block.trim_end().to_owned() };
        Some(without_links(&text, directory).replace("**", ""))
    });
    Some(paragraphs.collect::<Vec<_>>().join("\n\n"))
}

/// The procedure for a majority of hosts that never returns, formatted like an [`entry`].
pub fn quorum_loss(texts: &Texts) -> Option<String> {
    let ((page, heading), directory) =
        if texts.is_english() { (QUORUM_LOSS[0], "docs/recover") } else { (QUORUM_LOSS[1], "docs/zh-CN/recover") };
    let section = page.split_once(heading)?.1.split("\n## ").next()?;
    let text = section.replace("\n\n   ```sh\n   ", " `").replace("\n   ```\n\n", "`\n");
    Some(without_links(text.trim(), directory).replace("**", ""))
}

fn is_list_of_alerts(block: &str) -> bool {
    block.split(", ").all(|name| name.starts_with("`Quorate") && !name.contains(' '))
}

/// The cells in the alert's row, each after its column's heading.
fn table_row(table: &str, alert: &str) -> Option<String> {
    let cells = |row: &str| row.trim_matches('|').split('|').map(|cell| cell.trim().to_owned()).collect::<Vec<_>>();
    let row = table.lines().find(|row| row.starts_with(&format!("| `{alert}` |")))?;
    let labelled = cells(table.lines().next()?).into_iter().zip(cells(row)).skip(1);
    Some(labelled.map(|(heading, cell)| format!("{heading}: {cell}")).collect::<Vec<_>>().join("\n"))
}

/// Replaces each link by its text and the page that it points to.
fn without_links(mut text: &str, directory: &str) -> String {
    let mut plain = String::new();
    while let Some((before, rest)) = text.split_once("](")
        && let Some((before, label)) = before.rsplit_once('[')
        && let Some((target, after)) = rest.split_once(')')
    {
        plain.extend([before, label]);
        let page = target.split('#').next().filter(|page| !page.is_empty());
        plain.extend(page.map(|page| format!(" ({})", resolve(directory, page))));
        text = after;
    }
    plain + text
}

fn resolve(directory: &str, page: &str) -> String {
    match page.strip_prefix("../").zip(directory.rsplit_once('/')) {
        Some((page, (parent, _))) => resolve(parent, page),
        None => format!("{directory}/{page}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_quorum_loss_procedure_is_plain_text_in_both_languages() {
        for language in ["en", "zh-CN"] {
            let text = quorum_loss(&Texts::choose(Some(language))).unwrap();
            assert!(text.contains("`quorate apply --recover-with node1`"), "{text}");
            assert!(["```", "](", "**", "\n#", "../"].iter().all(|markup| !text.contains(markup)), "{text}");
        }
    }
}
