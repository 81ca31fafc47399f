//! The assumptions and limits of the availability calculation.

use maud::{Markup, html};
use messages::Texts;
use model::{Cluster, HostName};
use survival::Loss;
use survival::rates::{self, Rate};

use crate::{columns, numbers, table};

/// The maximum number of hosts with individual failure rates that are listed.
const MAX_HOSTS: usize = 40;

/// The rates with their sources, the method, and the limits of the model.
pub fn assumptions(cluster: &Cluster, texts: &Texts) -> Markup {
    let (kind, name) = (String::new(), String::new());
    let configured = &cluster.availability;
    let kinds = [
        ("host", Loss::Host(HostName(String::new())), configured.host.is_some()),
        (
            "component",
            Loss::Component { component: String::new(), host: HostName(String::new()) },
            configured.component.is_some(),
        ),
        ("domain", Loss::Domain { kind: kind.clone(), name: name.clone() }, configured.domain.is_some()),
        ("cut", Loss::Cut { kind, name }, configured.cut.is_some()),
        ("outside", Loss::Outside(String::new()), configured.outside.is_some()),
    ];
    let mut rows: Vec<Markup> = kinds
        .into_iter()
        .map(|(id, loss, from_file)| {
            let source = if from_file { "page-source-file".to_owned() } else { format!("page-source-{id}") };
            row(&texts.plain(&format!("page-rate-{id}")), rates::rate_of(cluster, &loss), &texts.plain(&source))
        })
        .collect();
    let with_own_rate: Vec<_> = cluster.hosts.iter().filter(|h| h.availability.is_some()).collect();
    rows.extend(with_own_rate.iter().take(MAX_HOSTS).map(|host| {
        let name = texts.get("page-loss-host", &[("host", host.name.to_string())]);
        row(&name, rates::rate_of(cluster, &Loss::Host(host.name.clone())), &texts.plain("page-source-file"))
    }));
    let columns = columns(&["page-rate-of", "page-mtbf#", "page-mttr#", "page-unavailability#", "page-source"], texts);
    html! {
        (table(&texts.plain("page-rates-caption"), &columns, &rows))
        @if with_own_rate.len() > MAX_HOSTS {
            p class="quiet" { (texts.get("page-more", &[("count", (with_own_rate.len() - MAX_HOSTS).to_string())])) }
        }
        p { (texts.plain("page-method")) }
        h3 { (texts.plain("page-not-modelled")) }
        ul {
            @for line in ["failover", "data", "people", "software", "load", "links", "correlated"] {
                li { (texts.plain(&format!("page-not-modelled-{line}"))) }
            }
        }
    }
}

fn row(name: &str, rate: Rate, source: &str) -> Markup {
    html! {
        th scope="row" { (name) }
        td class="number" { (numbers::group_digits(&format!("{:.0}", rate.mtbf_hours))) }
        td class="number" { (numbers::significant(rate.mttr_hours)) }
        td class="number" { (numbers::significant(rate.unavailability())) }
        td { (source) }
    }
}
