import type { ReactNode } from 'react';

import classes from './table.module.css';

interface DataTableProps {
  label: string;
  columns: string[];
  /** It fits on a phone, and stays a table there. */
  narrow?: boolean;
  /** Plain `tr` elements, which render much faster than the component library's. */
  children: ReactNode;
}

/** In a narrow container, each row becomes a card whose cells are labelled with their column. */
export function DataTable({ label, columns, narrow, children }: DataTableProps) {
  const labels = Object.fromEntries(columns.map((column, index) => [`--column-${index + 1}`, JSON.stringify(column)]));
  return (
    <div className={narrow ? undefined : classes.container}>
      <table className={classes.table} aria-label={label} style={labels}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column} scope="col">
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}
